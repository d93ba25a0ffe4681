package gossip

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"log"
	"log/slog"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ringctl/ringctl/internal/cluster/gossip/wire"
	"github.com/ringctl/ringctl/internal/support/security"
)

// loopback returns a configuration for a node on a local port.
func loopback(name string) Config {
	cfg := testConfig("127.0.0.1")
	cfg.NodeName, cfg.BindPort = name, 0
	return cfg
}

func TestPullAndSend(t *testing.T) {
	for _, algorithm := range []string{"", wire.CompressionLZW, wire.CompressionSnappy} {
		cfg := loopback("a")
		cfg.CompressionEnabled, cfg.CompressionAlgorithm = algorithm != "", algorithm
		a := start(t, cfg, tcp{})
		a.set(t, "i1", strings.Repeat("long text ", 100))
		d := Dialer{Label: "test"}
		if err := d.Ping(t.Context(), a.Addr()); err != nil {
			t.Error(err)
		}
		view, err := d.Pull(t.Context(), a.Addr())
		if err != nil {
			t.Fatal(err)
		}
		if len(view.Nodes) != 1 || view.Nodes[0].Name != "a" || view.Nodes[0].Addr != a.Addr() ||
			view.Nodes[0].State != wire.NodeAlive {
			t.Errorf("nodes %+v", view.Nodes)
		}
		if len(view.Pairs) != 1 || view.Pairs[0].Key != toyKey || view.From != a.Addr() || view.At.IsZero() {
			t.Errorf("pairs %+v", view.Pairs)
		}
		p := wire.Pair{Key: toyKey, Codec: "toy", Value: toy{"i2": {At: time.Now().Unix(), Text: "sent"}}.Encode()}
		if err := d.Send(t.Context(), a.Addr(), p); err != nil {
			t.Fatal(err)
		}
		await(t, "the sent entry is there", 10*time.Second, func() bool { return strings.Contains(a.view(), "sent") })
		if n := len(a.Members()); n != 1 {
			t.Errorf("asking made %d members", n)
		}
	}
}

// TestUnknownCodecsAreOpaque checks that a view contains pairs of unknown codecs, but nodes neither merge
// nor forward them.
func TestUnknownCodecsAreOpaque(t *testing.T) {
	a := start(t, loopback("a"), tcp{})
	d := Dialer{Label: "test"}
	p := wire.Pair{Key: "usagestats_token", Codec: "usagestats.jsonCodec", Value: []byte(`{"UID":"x"}`)}
	if err := d.Send(t.Context(), a.Addr(), p); err != nil {
		t.Fatal(err)
	}
	a.set(t, "i1", "x")
	view, err := d.Pull(t.Context(), a.Addr())
	if err != nil || len(view.Pairs) != 1 || view.Pairs[0].Key != toyKey {
		t.Errorf("pairs %+v, %v", view, err)
	}
	foreign := fakeMember(t, func(c net.Conn) {
		msg := append([]byte{wire.MsgPushPull}, "\x83\xa5Nodes\x00\xacUserStateLen"...)
		state := wire.AppendState(nil, p)
		msg = append(append(msg, 0xcd, byte(len(state)>>8), byte(len(state))), "\xa4Join\xc2"...)
		readRequest(c)
		if _, err := c.Write(append(msg, state...)); err != nil {
			t.Error(err)
		}
	})
	view, err = d.Pull(t.Context(), foreign)
	if err != nil || len(view.Pairs) != 1 || string(view.Pairs[0].Value) != `{"UID":"x"}` {
		t.Errorf("opaque pair: %+v, %v", view, err)
	}
}

// fakeMember serves every connection with f.
func fakeMember(t *testing.T, f func(net.Conn)) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			f(c)
			c.Close()
		}
	}()
	t.Cleanup(func() {
		l.Close()
		<-done
	})
	return l.Addr().String()
}

// readRequest reads a request, which arrives as a whole.
func readRequest(c net.Conn) {
	_, _ = c.Read(make([]byte, 4096)) // the test fails without the request
}

// diagnosis is a port with another protocol, and the expected error.
type diagnosis struct {
	name string
	d    Dialer
	addr string
	want error
	text string
}

func (c diagnosis) check(t *testing.T) {
	t.Helper()
	_, pull := c.d.Pull(t.Context(), c.addr)
	for _, err := range []error{pull, c.d.Ping(t.Context(), c.addr)} {
		if err == nil || c.want != nil && !errors.Is(err, c.want) || !strings.Contains(err.Error(), c.text) {
			t.Errorf("%s: got %v", c.name, err)
		}
	}
}

// TestDialerErrorsDiagnose checks that errors of an exchange suggest the cause.
func TestDialerErrorsDiagnose(t *testing.T) {
	member := start(t, loopback("a"), tcp{})
	refusing := fakeMember(t, func(c net.Conn) {
		readRequest(c)
		if _, err := c.Write([]byte("\x0d\x81\xa5Error\xaecannot do that")); err != nil {
			t.Error(err)
		}
	})
	for _, c := range []diagnosis{
		{"wrong label", Dialer{Label: "other"}, member.Addr(), ErrRefused, `another label than "other"`},
		{"no label", Dialer{}, member.Addr(), ErrRefused, "none was given"},
		{"plain port", Dialer{TLS: &tls.Config{InsecureSkipVerify: true}}, member.Addr(), ErrNoTLS, "without TLS"},
		{"refused by the member", Dialer{}, refusing, nil, "cannot do that"},
		{"connection refused", Dialer{}, "127.0.0.1:1", nil, "refused"},
		{"label too long", Dialer{Label: strings.Repeat("x", 256)}, member.Addr(), wire.ErrLabelTooLong, "255"},
	} {
		t.Run(c.name, func(t *testing.T) { c.check(t) })
	}
}

// TestDialerDiagnosesSilence checks the errors for ports that never respond.
func TestDialerDiagnosesSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := host{newLAN(), "10.0.0.1"}
		serve := func(handler func(net.Listener)) string {
			l, err := h.Listen(t.Context(), "10.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			go handler(l)
			t.Cleanup(func() { l.Close() })
			return l.Addr().String()
		}
		web := &http.Server{Handler: http.NotFoundHandler(), ErrorLog: log.New(io.Discard, "", 0)}
		t.Cleanup(func() { web.Close() })
		plain := serve(func(l net.Listener) { _ = web.Serve(l) })
		conf, err := loadTLS(certificates(t))
		if err != nil {
			t.Fatal(err)
		}
		secure := serve(func(l net.Listener) {
			_ = web.Serve(tls.NewListener(l, &tls.Config{Certificates: conf.Certificates}))
		})
		silent := serve(func(l net.Listener) {
			for {
				c, err := l.Accept()
				if err != nil {
					return
				}
				go func() { _, _ = io.Copy(io.Discard, c) }()
			}
		})
		for _, c := range []diagnosis{
			{"http", Dialer{Dial: h.Dial}, plain, ErrNotGossip, "HTTP"},
			{"tls port", Dialer{Dial: h.Dial}, secure, ErrRefused, "requires TLS"},
			{"silence", Dialer{Dial: h.Dial}, silent, ErrTimeout, "longer timeout"},
		} {
			c.check(t)
		}
	})
}

func TestPullLimits(t *testing.T) {
	a := start(t, loopback("a"), tcp{})
	a.set(t, "i1", strings.Repeat("x", 5000))
	if _, err := (Dialer{Label: "test", MaxState: 1000}).Pull(t.Context(), a.Addr()); err == nil || !strings.Contains(err.Error(), "at most 1000") {
		t.Errorf("over the limit: %v", err)
	}
	liar := fakeMember(t, func(c net.Conn) {
		_, _ = c.Write([]byte("\x06\x83\xa5Nodes\xce\xff\xff\xff\xff\xacUserStateLen\x00\xa4Join\xc2"))
	})
	if _, err := (Dialer{}).Pull(t.Context(), liar); err == nil || !strings.Contains(err.Error(), "nodes announced") {
		t.Errorf("four billion nodes: %v", err)
	}
}

// certificates creates the certificate of a node and returns the settings.
func certificates(t *testing.T) TLS {
	t.Helper()
	c, err := security.WriteCertificates(t.TempDir(), nil)
	if err != nil {
		t.Fatal(err)
	}
	return TLS{CertPath: c.CertPath, KeyPath: c.KeyPath, CAPath: c.CAPath, ServerName: c.ServerName}
}

func TestTLSCluster(t *testing.T) {
	for _, mutual := range []bool{false, true} {
		files := certificates(t)
		files.ClientAuth = mutual
		secure := func(name string, join ...string) *running {
			cfg := loopback(name)
			cfg.TLSEnabled, cfg.TLS, cfg.JoinMembers = true, files, join
			cfg.AbortIfClusterFastJoinFails = len(join) > 0
			return start(t, cfg, tcp{})
		}
		a := secure("a")
		b := secure("b", a.Addr())
		a.set(t, "i1", "over TLS")
		await(t, "b hears it", 20*time.Second, func() bool { return strings.Contains(b.view(), "over TLS") })

		conf, err := loadTLS(files)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := (Dialer{Label: "test", TLS: conf}).Pull(t.Context(), b.Addr()); err != nil {
			t.Errorf("mutual %v: pull with a certificate: %v", mutual, err)
		}
		bare := conf.Clone()
		bare.Certificates, bare.ClientSessionCache = nil, nil
		_, err = (Dialer{Label: "test", TLS: bare}).Pull(t.Context(), b.Addr())
		if (err != nil) != mutual {
			t.Errorf("mutual %v: pull without a certificate: %v", mutual, err)
		}
		if _, err := (Dialer{Label: "test"}).Pull(t.Context(), b.Addr()); err == nil {
			t.Error("a TLS member answered in plain")
		}
	}
}

// TestSessionsAreResumed counts handshakes: each packet has a connection of its own.
func TestSessionsAreResumed(t *testing.T) {
	conf, err := loadTLS(certificates(t))
	if err != nil {
		t.Fatal(err)
	}
	var resumed atomic.Int32
	conf.VerifyConnection = func(s tls.ConnectionState) error {
		if s.DidResume {
			resumed.Add(1)
		}
		return nil
	}
	secure := func(name string, join ...string) *running {
		cfg := loopback(name)
		cfg.NodeTLS, cfg.JoinMembers = func() *tls.Config { return conf }, join
		return start(t, cfg, tcp{})
	}
	a := secure("a")
	secure("b", a.Addr())
	changes := 0
	await(t, "a session is resumed", 20*time.Second, func() bool {
		changes++
		a.set(t, strconv.Itoa(changes), "text")
		return resumed.Load() > 0
	})
}

// TestPullIsInterrupted checks that cancellation ends a pull before its deadline.
func TestPullIsInterrupted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ours, theirs := net.Pipe()
		go func() { _, _ = io.Copy(io.Discard, theirs) }() // reads the request, never responds
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(time.Second, cancel)
		began := time.Now()
		d := Dialer{Timeout: time.Minute, Dial: func(context.Context, string) (net.Conn, error) { return ours, nil }}
		if _, err := d.Pull(ctx, "10.0.0.1:1"); !errors.Is(err, context.Canceled) {
			t.Errorf("got %v", err)
		}
		if took := time.Since(began); took != time.Second {
			t.Errorf("it took %s", took)
		}
	})
}

func loadTLS(files TLS) (*tls.Config, error) {
	s, err := security.Open(files.security(), slog.Default())
	return s.Nodes(), err
}
