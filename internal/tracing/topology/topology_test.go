package topology

import (
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
)

func TestFold(t *testing.T) {
	for name, want := range map[string]string{
		"GET /api/v2/users/42/cart":                      "GET /api/v2/users/<_>/cart",
		"GET /o/123e4567-e89b-12d3-a456-426614174000":    "GET /o/<_>",
		"GET /blob/5f2ab9c0d1?size=3&x=y":                "GET /blob/<_><_>",
		"SELECT a FROM t WHERE b = 'x y' OR c IN (1, 2)": "SELECT a FROM t WHERE b = <_> OR c IN (<_>)",
		"get user12345":                                  "get <_>",
		"Base64Decode sha256 /users/{id} 注文":             "Base64Decode sha256 /users/{id} 注文",
	} {
		if got := Fold(name); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

// TestPatternFindsWhatWasFolded guards the commands and links that select the spans of a folded operation.
func TestPatternFindsWhatWasFolded(t *testing.T) {
	parts := []string{"/", " ", ", ", ",", "-", "'", "?a=", "7", "2024", "v", "abcdef", "(", "*", `\`, "é", "."}
	r := rand.New(rand.NewPCG(1, 1))
	for range 1000 {
		name := "x "
		for range r.IntN(9) {
			name += parts[r.IntN(len(parts))]
		}
		if p := regexp.MustCompile(Pattern(Fold(name))); !p.MatchString(name) || p.MatchString("y"+name) {
			t.Fatalf("got the operation %q, want a pattern that matches %q and no longer name", Fold(name), name)
		}
	}
}

func call(kind, name, attributes string) Call {
	attrs := map[string]any{}
	for pair := range strings.FieldsSeq(attributes) {
		key, value, _ := strings.Cut(pair, "=")
		attrs[key] = value
	}
	return CallOf(kind, name, attrs)
}

func TestCalls(t *testing.T) {
	for _, c := range []struct {
		kind, name, attributes string
		role                   Role
		peer, label            string
	}{
		{"client", "GET", "url.full=https://me:secret@pay.example/v1?key=secret", Ordinary, "pay.example", "pay.example/v1"},
		{"client", "GET", "http.url=http://a%E2%80%AEb/", Ordinary, "", ""},
		{"client", "out", "component=proxy peer.address=10.0.0.1 upstream_cluster=outbound|80||pay", Ordinary, "pay", "pay"},
		{"client", "get", "db.system=redis db.statement=get", Ordinary, "redis", "redis"},
		{"client", "pg-pool.connect", "db.system=postgresql", Pool, "postgresql", "postgresql"},
		{"client", "Users/GetConnection", "rpc.method=GetConnection", Ordinary, "", ""},
		{"client", "SELECT", "db.system=redshift", Ordinary, "aws.redshift", "aws.redshift"},
		{"client", "GET", "http.host=pay.example:8080", Ordinary, "pay.example:8080", "pay.example:8080"},
		{"client", "Charge", "rpc.service=shop.Pay rpc.method=Charge", Ordinary, "shop.Pay", "shop.Pay"},
		{"client", "Charge", "rpc.service=shop.Pay server.address=pay", Ordinary, "pay", "pay"},
		{"internal", "tls.connect", "", Connect, "", ""},
		{"producer", "add jobs", "bullmq.queue.name=jobs", Send, "bullmq jobs", "bullmq"},
		{"consumer", "poll", "messaging.system=kafka messaging.operation=receive", Receive, "kafka", "kafka"},
	} {
		got := call(c.kind, c.name, c.attributes)
		if got.Role != c.role || got.Peer.String() != c.peer || got.Label(c.name) != c.label {
			t.Errorf("got the role %d, the peer %q and the label %q, want %+v", got.Role, got.Peer, got.Label(c.name), c)
		}
	}
}

func TestDirectoryOnlyJoinsWhatIsUnambiguous(t *testing.T) {
	spellings := map[string]string{
		"db.system=mysql server.address=db server.port=3306 network.peer.address=10.0.0.9": "mysql db.a:3306",

		"db.system=mysql net.peer.name=DB.a.svc.cluster.local": "mysql db.a:3306",
		"net.peer.ip=10.0.0.9 net.peer.port=3306":              "mysql db.a:3306",
		"db.system=mysql":                          "mysql db.a:3306",
		"db.system=redis server.address=cache.a:1": "redis cache.a:1",
		"db.system=redis server.address=cache.a:2": "redis cache.a:2",
		"db.system=redis server.address=cache.a":   "redis cache.a",
		"db.system=redis server.address=cache.b":   "redis cache.b",
		"db.system=redis server.address=cache":     "redis cache",
	}
	var peers []Peer
	for attributes := range spellings {
		peers = append(peers, call("client", "query", attributes).Peer)
	}
	for attributes, want := range spellings {
		if got := NewDirectory(peers).Resolve(call("client", "query", attributes).Peer).String(); got != want {
			t.Errorf("%s: got %s, want %s", attributes, got, want)
		}
	}
}

func TestEachServiceHasItsOwnLocalhost(t *testing.T) {
	for host, want := range map[string]string{
		"localhost": "redis localhost:6379 of cart", "127.0.0.1": "redis 127.0.0.1:6379 of cart", "cache": "redis cache:6379",
	} {
		peer := call("client", "get", "db.system=redis server.port=6379 server.address="+host).Peer
		if got := peer.CalledBy("cart").String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestDeliveringMetricsIsNoProbe(t *testing.T) {
	for operation, want := range map[string]bool{
		"GET /metrics": true, "POST /grpc.health.v1.Health/Check": true,
		"POST /v1/metrics": false, "PUT /metrics/job/a": false,
	} {
		if got := IsProbe(operation); got != want {
			t.Errorf("%s: got %t, want %t", operation, got, want)
		}
	}
}
