package traceadmin

import (
	"net/http"
	"time"

	"github.com/ringctl/ringctl/internal/spans/traceapi"
)

func (a *API) unkept(r *http.Request, c caller) (any, error) {
	marks, err := a.Marks.Current(r.Context(), c.tenant)
	if err != nil {
		return nil, unavailable(err)
	}
	period, err := a.Retention(r.Context(), c.tenant)
	u := traceapi.Unkept{Deleted: []string{}, Retention: int64(period / time.Second)}
	for _, id := range marks.Deleted() {
		u.Deleted = append(u.Deleted, id.String())
	}
	return u, unavailable(err)
}
