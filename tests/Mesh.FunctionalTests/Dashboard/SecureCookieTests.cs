using System.Net;
using Mesh.FunctionalTests.Access;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Dashboard;

/// <summary>The dashboard of a gateway with a certificate.</summary>
public sealed class SecureCookieTests
{
    [Fact]
    public async Task UnderTlsTheCookieIsNeverSentWithout()
    {
        using var certificate = new TemporaryFile("");
        using var key = new TemporaryFile("");
        var thumbprint = SelfSigned.Write(certificate.Path, key.Path);
        await using var node = await GatewayNode.StartAsync(
            $"{DashboardGateway.Tokens}\nmesh.gateway.tls {{ certificate = \"{certificate.Path.EscapeForHocon()}\", key = \"{key.Path.EscapeForHocon()}\" }}");
        using var handler = new SocketsHttpHandler { AllowAutoRedirect = false };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, its, _, _) => its?.GetCertHashString() == thumbprint;
        using var http = new HttpClient(handler) { BaseAddress = new Uri($"https://localhost:{node.Port}/") };
        var html = await http.GetStringAsync("/sign-in");
        using var form = new FormUrlEncodedContent(new Dictionary<string, string>
        {
            ["__RequestVerificationToken"] = DashboardGateway.TokenIn(html),
            ["token"] = DashboardGateway.Reader,
        });
        using var entered = await http.PostAsync("/sign-in", form);

        Assert.Equal(HttpStatusCode.SeeOther, entered.StatusCode);
        Assert.All(entered.Headers.GetValues("Set-Cookie"), cookie => Assert.Contains("; secure", cookie, StringComparison.OrdinalIgnoreCase));
    }
}
