package server

import "testing"

func TestMessagesLoseTheNamesOfTenants(t *testing.T) {
	for _, c := range []struct{ message, want string }{
		{"catalog: tenant payroll: get payroll/index.json: timeout", "catalog: a tenant: get …: timeout"},
		{"flush tenant payroll: open /wal/payroll: no space left", "flush a tenant: open …: no space left"},
		{"block 7 of tenant payroll is damaged", "block 7 of a tenant is damaged"},
		{"max_stored_bytes (tenant payroll and shop)", "max_stored_bytes (some tenants)"},
		{"2/3 ingesters are healthy, a tenant limit applies", "2/3 ingesters are healthy, a tenant limit applies"},
	} {
		if got := (Viewer{confined: true}).Text(c.message); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
		if got := (Viewer{}).Text(c.message); got != c.message {
			t.Errorf("an operator got %q, want %q", got, c.message)
		}
	}
}
