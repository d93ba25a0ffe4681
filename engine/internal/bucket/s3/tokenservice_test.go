package s3

import "testing"

func TestTheTokenServiceIsInTheCloudOfTheRegion(t *testing.T) {
	t.Setenv("AWS_WEB_IDENTITY_TOKEN_FILE", "token")
	for region, want := range map[string]string{
		"":               "",
		"eu-central-1":   "https://sts.eu-central-1.amazonaws.com",
		"cn-north-1":     "https://sts.cn-north-1.amazonaws.com.cn",
		"eusc-de-east-1": "https://sts.eusc-de-east-1.amazonaws.eu",
	} {
		t.Setenv("AWS_REGION", region)
		if got := tokenService(t.Context()); got != want { // it sends no request
			t.Errorf("%s: got %q, want %q", region, got, want)
		}
	}
}
