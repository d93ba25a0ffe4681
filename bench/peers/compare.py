#!/usr/bin/env python3
"""Times the same queries in tempod, VictoriaLogs and ClickHouse, in turns, on the spans of one block.

    pip install chdb
    bench/peers/compare.py BLOCK_DIR VICTORIA_LOGS TEMPOD...

VictoriaLogs is the storage engine of VictoriaTraces and gets the same streams. Both peers get only the fields that the
queries use, and return only trace IDs. ClickHouse runs in this process, the others answer over HTTP with gzip.
"""
import contextlib
import gzip
import http.client
import json
import pathlib
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.parse

from chdb import session

RUNS = 31
EVERYTHING = 200_000
VICTORIA = "127.0.0.1:19428"


def search(traceql, logsql, sql, limit):
    return (f"/api/search?limit={limit}", traceql, f"{logsql} | uniq by (trace_id) limit {limit}",
            f"select distinct hex(trace_id) from spans where {sql} limit {limit}")


METRICS = "/api/metrics/query_range?step=15s"
QUERIES = {
    "service_20": search('{resource.service.name="checkout"}', '{service="checkout"}', "service='checkout'", 20),
    "status_500_20": search("{span.http.status_code=500}", "status:=500", "status=500", 20),
    "status_500_all": search("{span.http.status_code=500}", "status:=500", "status=500", EVERYTHING),
    "regex_url_all": search('{span.http.url=~".*/orders/12[0-9]+.*"}', 'url:~"/orders/12[0-9]+"',
                            "match(url, '/orders/12[0-9]+')", EVERYTHING),
    "and3": search('{resource.service.name="payment" && span.http.status_code=500 && duration>100ms}',
                   "service:=payment status:=500 duration:>100000000", "service='payment' and status=500 and duration>1e8", 20),
    "tag_values_filtered": ("/api/v2/search/tag/name/values?", '{resource.service.name="checkout"}',
                            '{service="checkout"} | uniq by (name)', "select distinct name from spans where service='checkout'"),
    "m_rate_by_service": (METRICS, "{} | rate() by (resource.service.name)", "* | stats by (_time:15s, service) count()",
                          "select intDiv(start, 15000000000), service, count() from spans group by all"),
    "m_quantile99": (METRICS, "{} | quantile_over_time(duration,.99)", "* | stats by (_time:15s) quantile(0.99, duration)",
                     "select intDiv(start, 15000000000), quantile(0.99)(duration) from spans group by all"),
}


def request(connection, path, body=None):
    connection.request("POST" if body else "GET", path, body, {"Accept-Encoding": "gzip"})
    response = connection.getresponse()
    data = response.read()
    if response.status != 200:
        raise OSError(f"{path}: status {response.status}: {data[:200]}")
    return gzip.decompress(data) if response.getheader("Content-Encoding") == "gzip" else data


def connect(address, ready):
    for _ in range(300):
        with contextlib.suppress(OSError):
            connection = http.client.HTTPConnection(address)
            request(connection, ready)
            return connection
        time.sleep(0.1)
    sys.exit(f"{address} is not ready")


def start(stack, *command):
    process = stack.enter_context(subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True))
    stack.callback(process.terminate)
    return process


def load_clickhouse(db, block):
    db.query(f"""create table spans engine MergeTree order by (service, name, start) as
        select toLowCardinality(ifNull(r.service_name, '')) service, toLowCardinality(s.name) name, trace_id, duration,
            toUnixTimestamp64Nano(trace_start) + start_offset start,
            toUInt16(ifNull(`span.http.status_code`, 0)) status, ifNull(`span.http.url`, '') url
        from file('{block}/data.parquet') s join file('{block}/resources.parquet') r on r.id = s.resource_id
        where r.kind = 'resource' settings schema_inference_make_columns_nullable = 'auto'""")
    db.query("optimize table spans final")
    return lambda query: db.query(query[3], "TSV").bytes()


def start_victoria(stack, program, directory, db):
    start(stack, program, f"-storageDataPath={directory}", f"-httpListenAddr={VICTORIA}", "-http.connTimeout=0")
    connection = connect(VICTORIA, "/health")
    lines = db.query("""select toString(start) _time, '-' _msg, service, name, lower(hex(trace_id)) trace_id, duration,
        nullIf(status, 0) status, url from spans order by start""", "JSONEachRow").bytes()
    request(connection, "/insert/jsonline?_stream_fields=service,name", lines)
    for step in "force_flush", "force_merge":  # both continue in the background
        request(connection, "/internal/" + step, b" ")
        time.sleep(20)
    return lambda query: request(connection, "/select/logsql/query?query=" + urllib.parse.quote(query[2]))


def start_tempod(stack, program, directory, block):
    shutil.copytree(block, directory / "blocks" / "single-tenant" / block.name)
    process = start(stack, program, f"--data.dir={directory}", "--server.http-listen-port=0", "--server.grpc-listen-port=0",
                    "--otlp.grpc-endpoint=127.0.0.1:0", "--otlp.http-endpoint=127.0.0.1:0", "--memberlist.bind-port=0")
    addresses = dict(word.split("=") for word in process.stdout.readline().split() if "=" in word)
    connection = connect(addresses["http"], "/ready")
    begin = json.loads((block / "meta.json").read_text())["row_groups"][0]["start_unix_nano"] // 10**9 - 60
    return lambda query: request(connection, f"{query[0]}&start={begin}&end={begin + 1200}&q={urllib.parse.quote(query[1])}")


def compare(systems):
    print("| ms: median (first run), size of the response | " + " | ".join(systems) + " |\n" + "|---" * (len(systems) + 1) + "|")
    for name, query in QUERIES.items():
        cells = []
        for run in systems.values():
            times = []
            for _ in range(RUNS):
                began = time.perf_counter()
                size = len(run(query))
                times.append(1000 * (time.perf_counter() - began))
            cells.append(f"{statistics.median(times):.1f} ({times[0]:.0f}), {size / 1000:.1f} KB")
        print(f"| {name} | " + " | ".join(cells) + " |")


def main(block, victoria, *tempods):
    block = pathlib.Path(block).resolve()
    with contextlib.ExitStack() as stack:
        root = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        db = stack.enter_context(session.Session(str(root / "clickhouse")))
        systems = {"ClickHouse": load_clickhouse(db, block), "VictoriaLogs": start_victoria(stack, victoria, root / "victoria", db)}
        for i, program in enumerate(tempods):
            systems[program] = start_tempod(stack, program, root / str(i), block)
        compare(systems)


if __name__ == "__main__":
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    main(*sys.argv[1:])
