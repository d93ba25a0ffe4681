// Package ringadmin serves the web pages and the HTTP API for viewing and changing rings.
//
// Start with [New] and [Console.Handler]. The handler serves
//
//   - the home page (/) with links to everything the process serves;
//   - the ring pages (/ingester/ring, /partition-ring, …): HTML without JavaScript, or dskit's JSON with a few
//     additional fields, for Accept: application/json or ?format=json;
//   - the ring API under /api/ring/v1, defined by package ringapi;
//   - /memberlist: nodes, keys, values and downloads;
//   - the downscale endpoints for rollout tools.
//
// auth.go authorizes every change. Changes are disabled unless a token file or client certificates are
// configured. Each one needs a credential, a reason and protection against forged forms, and becomes one
// line in the audit log.
//
// The package has no rule of its own about what is safe. request.go has ringctl's client check and make each change,
// and judge.go takes health, copies, margins and next steps from ringctl's model.
//
// The pages show the view of this process. To compare the views of several, use ringctl.
package ringadmin
