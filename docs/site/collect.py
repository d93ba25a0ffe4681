"""Collects the pages of the site in build/manual, from Markdown that is written to be read in the repository."""

import fnmatch
import os
import posixpath
import re
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml  # type: ignore[import-untyped]

REPOSITORY = "https://github.com/ringctl/ringctl"
ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = Path(os.environ.get("RINGCTL_TEST_BIN", ROOT / "bin"))
PAGES = ["docs/**/*.md", "*.md", "bench/*.md", "deploy/*/*.md", "engine/*.md"]
SOURCES = [*PAGES, "docs/pictures/*", "docs/reference/*.yaml"]
POINTER = re.compile(r"# .*\n\nSee \[.*\]\((.*)\)\.\n")  # a file that only keeps an address alive
NOT_SEARCHED = b"---\nsearch: {exclude: true}\n---\n"
TEMPOD_COMMANDS = ["", "backup", "restore"]  # the help of tempod describes its other commands


def output_of(program: str, *arguments: str) -> str:
    done = subprocess.run([PROGRAMS / program, *arguments], capture_output=True, text=True, check=True, env={})
    return done.stdout or done.stderr


def ringctl_commands(*path: str) -> Iterator[tuple[str, ...]]:
    """Yields a command and all commands below it, as the completion of `ringctl help` lists them."""
    yield path
    for name in re.findall(r"(?m)^(\S+)\t", output_of("ringctl", "__complete", "help", *path, "")):
        if name != "help":
            yield from ringctl_commands(*path, name)


def section(level: int, title: str, text: str) -> str:
    return f"{'#' * level} {title}\n\n```text\n{text}```\n\n"


def command_pages() -> dict[str, str]:
    """Returns a page for each top-level command, with the help of the command and of its subcommands."""
    pages: dict[str, str] = {}
    for path in ringctl_commands():
        name = "-".join(["ringctl", *path[:1]])
        text = section(max(len(path), 1), " ".join(["ringctl", *path]), output_of("ringctl", "help", *path))
        pages[name] = pages.get(name, "") + text
    for topic in re.findall(r"(?m)^  (\S+)", pages["ringctl"].split("ringctl help TOPIC")[1]):
        pages["ringctl"] += section(2, f"ringctl help {topic}", output_of("ringctl", "help", topic))
    for command in TEMPOD_COMMANDS:
        words = ["tempod", *command.split()]
        pages["-".join(words)] = section(1, " ".join(words), output_of(*words, "--help"))
    return pages


def uri_of(path: str) -> str:
    """Returns the place in the site for a path in the repository."""
    return path.removeprefix("docs/") if path.startswith("docs/") else f"project/{path}"


def listed(nav: Any) -> Iterator[str]:
    if isinstance(nav, str):
        yield nav
    else:
        for item in nav.values() if isinstance(nav, dict) else nav:
            yield from listed(item)


def expand(nav: Any, unlisted: set[str]) -> Any:
    """Replaces each pattern in the navigation with the pages that match it, and removes these from unlisted."""
    if isinstance(nav, dict):
        return {title: expand(items, unlisted) for title, items in nav.items()}
    if isinstance(nav, str):
        return nav
    items: list[Any] = []
    for item in nav:
        if isinstance(item, str) and "*" in item:
            matches = sorted(fnmatch.filter(unlisted, item), key=lambda uri: uri.removesuffix(".md"))
            unlisted.difference_update(matches)
            items += matches
        else:
            items.append(expand(item, unlisted))
    return items


def pointers_among(sources: set[str]) -> dict[str, str]:
    """Returns the files that only point to another page, each with the path and the anchor of its target."""
    texts = {source: (ROOT / source).read_text("utf-8") for source in sources if source.endswith(".md")}
    return {
        source: posixpath.normpath(posixpath.join(posixpath.dirname(source), match[1]))
        for source, text in texts.items()
        if (match := POINTER.fullmatch(text))
    }


def convert(source: str, included: set[str], pointers: dict[str, str]) -> str:
    """Returns a page with its links pointing into the site, or to the repository for files that the site lacks."""

    def relink(match: re.Match[str]) -> str:
        target = posixpath.normpath(posixpath.join(posixpath.dirname(source), match[1]))
        target = pointers.get(target, target)
        if target.partition("#")[0] in included:
            return "](" + posixpath.relpath(uri_of(target), posixpath.dirname(uri_of(source)))
        if not (ROOT / target).exists():
            raise SystemExit(f"{source} links to {match[1]}, which does not exist")
        return f"]({REPOSITORY}/tree/main/{target}"

    def unescape(row: re.Match[str]) -> str:
        """GitHub needs a backslash before a bar in the code of a table, and the generator would print it."""
        return re.sub(r"`[^`]*`", lambda code: code[0].replace("\\|", "|"), row[0])

    text = re.sub(r"\]\(([^)#: ]+)(?=[)#])", relink, (ROOT / source).read_text("utf-8"))
    return re.sub(r"(?m)^\|.*", unescape, text)


def main() -> None:
    sources = {path.relative_to(ROOT).as_posix() for pattern in SOURCES for path in ROOT.glob(pattern)}
    files = {f"commands/{name}.md": text.encode() for name, text in command_pages().items()}
    pointers = pointers_among(sources)
    for source in sources - set(pointers):
        is_page = source.endswith(".md")
        files[uri_of(source)] = convert(source, sources, pointers).encode() if is_page else (ROOT / source).read_bytes()

    config = yaml.safe_load((ROOT / "docs/site/site.yaml").read_text("utf-8"))
    unlisted = set(fnmatch.filter(files, "*.md")) - set(listed(config["nav"]))
    config["nav"] = expand(config["nav"], unlisted)
    if wrong := unlisted | (set(listed(config["nav"])) - set(files)):
        raise SystemExit(f"the navigation in docs/site/site.yaml and the pages differ in {sorted(wrong)}")

    redirects = {uri_of(source): uri_of(target) for source, target in pointers.items()}
    config["plugins"] = ["search", {"redirects": {"redirect_maps": redirects}}]
    for uri in list(listed([part["For developers"] for part in config["nav"] if "For developers" in part]))[1:]:
        files[uri] = NOT_SEARCHED + files[uri]

    out = ROOT / "build" / config["docs_dir"]
    shutil.rmtree(out, ignore_errors=True)
    for uri, content in files.items():
        (out / uri).parent.mkdir(parents=True, exist_ok=True)
        (out / uri).write_bytes(content)
    (ROOT / "build/mkdocs.yml").write_text(yaml.safe_dump(config), "utf-8")


if __name__ == "__main__":
    main()
