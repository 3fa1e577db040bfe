using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Mesh.Identity;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Processes;

/// <summary>A real node that is reachable from outside, with everything that protects it, and strangers of every kind.</summary>
public sealed class StrangerNode : IAsyncLifetime, IDisposable
{
    private const string Change = "v1/upstreams/orders";
    private const string Admin = "admin";
    private const string Refused = "handshake refused";
    private const string Decided = "only the certificate is checked";

    private readonly PbmTokens _tokens = new();
    private readonly string _admin = AccessToken.New();
    private readonly Certificates _ours = new("node1");
    private readonly Certificates _others = new();
    private readonly TemporaryFile _audit = new("");
    private readonly TemporaryFile _wrong = new(AccessToken.New());
    private readonly TemporaryFile _settings;
    private readonly HttpClient _http;
    private NodeProcess _node = null!;
    private string _gateway = "";

    public StrangerNode()
    {
        var own = OwnFiles;
        _settings = new($$"""
            mesh.formation.alone = on
            {{TlsStranger.PatientNode}}
            petabridge.cmd.host = "0.0.0.0"
            mesh.audit.file = "{{_audit.Path.EscapeForHocon()}}"
            mesh.gateway { host = "0.0.0.0", tls { certificate = "{{own.Certificate.EscapeForHocon()}}", key = "{{own.Key.EscapeForHocon()}}" } }
            mesh.access.tokens.{{Admin}} { hashes = ["{{AccessToken.HashOf(_admin)}}"], scopes = [mesh.admin, mesh.read] }
            {{_tokens.Hocon}}
            """);
        _http = Client(null);
    }

    private TlsFiles OwnFiles => TlsFiles.In(_ours.Directory, "node1");

    public async Task InitializeAsync()
    {
        var ports = NodePorts.Free();
        _node = NodeProcess.Start("node1", ports, [ports], _ours.Directory, ["--config", _settings.Path]);
        _gateway = $"https://127.0.0.1:{ports.Gateway}/";
        await Eventually.Async(
            async () =>
            {
                try
                {
                    return (await _http.GetAsync(new Uri($"{_gateway}health/ready"))).StatusCode == HttpStatusCode.OK;
                }
                catch (HttpRequestException)
                {
                    return false; // it is not listening yet
                }
            },
            () => _node.Output,
            Patience);
    }

    /// <summary>Connects to a port as a stranger of this kind, and returns what happened.</summary>
    public async Task<string> MeetAsync(string stranger, string port) => (stranger, port) switch
    {
        ("no token" or "wrong token", "4053" or "4054") =>
            await TlsStranger.IsLetInAsync(PortOf(port), _ours.Issue("node2", Roles.Node), OwnFiles) ? Decided : Refused,
        ("viewer attempting an operator action", "4053" or "4054") => await AtPlaneAsync(port, _ours.Issue("vera", Roles.Viewer)),
        (_, "4053" or "4054") => await AtPlaneAsync(port, Shown(stranger, "node2", Roles.Node, Roles.Operator)),
        ("no token", "8080") => await AtGatewayAsync(null, null),
        ("wrong token", "8080") => await AtGatewayAsync(AccessToken.New(), null),
        ("viewer attempting an operator action", "8080") => await AtGatewayAsync(_tokens.Viewer, null),
        (_, "8080") => await AtGatewayAsync(_admin, Shown(stranger, "anna", Roles.Operator, "gpu")),
        ("no token", "9110") => await AtPbmAsync("olga", ""),
        ("wrong token", "9110") => await AtPbmAsync("olga", $"--token-file {_wrong.Path}"),
        ("viewer attempting an operator action", "9110") => await AtPbmAsync("olga", _tokens.AsViewer),
        (_, "9110") => await IsRefusedAsync(port, Shown(stranger, "anna", Roles.Operator, "gpu")) ? Refused : "let in",
        _ => throw new ArgumentException($"nobody knows the stranger \"{stranger}\" at {port}"),
    };

    public async Task DisposeAsync() => await _node.DisposeAsync();

    public void Dispose()
    {
        _http.Dispose();
        _settings.Dispose();
        _wrong.Dispose();
        _audit.Dispose();
        _ours.Dispose();
        _others.Dispose();
        _tokens.Dispose();
    }

    /// <summary>Returns the certificate of a stranger who has no good one; null for none.</summary>
    private TlsMaterial? Shown(string stranger, string name, string role, string wrongRole) => stranger switch
    {
        "no certificate" => null,
        "wrong CA" => _others.Issue(name, role, trusted: TlsFiles.In(_ours.Directory, "node1")),
        "expired certificate" => _ours.Issue(name, role, expired: true),
        "wrong role" => _ours.Issue(name, wrongRole),
        _ => throw new ArgumentException($"nobody knows the stranger \"{stranger}\""),
    };

    private async Task<string> AtPlaneAsync(string port, TlsMaterial? shown) => await IsRefusedAsync(port, shown) ? Refused : Decided;

    private Task<bool> IsRefusedAsync(string port, TlsMaterial? shown) => TlsStranger.IsRefusedAsync(PortOf(port), shown, OwnFiles);

    private int PortOf(string port) => port switch
    {
        "4053" => _node.ControlPort,
        "4054" => _node.DataPort,
        _ => int.Parse(_node.Pbm.Split(':')[1], null),
    };

    /// <summary>Requests a change. With a certificate but without a token, the change must be refused.</summary>
    private async Task<string> AtGatewayAsync(string? token, TlsMaterial? shown)
    {
        using var client = Client(shown);
        var before = Audited();
        var withToken = await PutAsync(client, token);
        if (token != _admin)
        {
            return $"{(int)withToken}{(Audited()[before.Length..] is [.., ("refused", _)] ? ", audited" : "")}";
        }

        return (withToken, await PutAsync(client, null)) is (HttpStatusCode.OK, HttpStatusCode.Unauthorized)
            ? "only the token is checked"
            : $"{(int)withToken}";
    }

    private HttpClient Client(TlsMaterial? shown) => new(new SocketsHttpHandler
    {
        SslOptions =
        {
            ClientCertificateContext = shown?.Context,
            RemoteCertificateValidationCallback = (_, its, _, _) =>
                PeerCheck.ChainFaultOf((X509Certificate2)its!, _ours.Authorities, Certificates.Now) is null,
        },
    });

    private async Task<HttpStatusCode> PutAsync(HttpClient client, string? token)
    {
        using var request = new HttpRequestMessage(HttpMethod.Put, new Uri(_gateway + Change)) { Content = new StringContent("{}") };
        request.Headers.Authorization = token is null ? null : new AuthenticationHeaderValue("Bearer", token);
        using var response = await client.SendAsync(request);
        return response.StatusCode;
    }

    private async Task<string> AtPbmAsync(string name, string shown)
    {
        _ours.Issue(name, Roles.Operator);
        var before = Audited();
        var run = await ClientRun.Of(
            $"--certificate {TlsFiles.In(_ours.Directory, name).Certificate} {shown} {_node.Pbm} cluster down-unreachable");
        var what = run.ExitCode switch
        {
            0 => "done",
            1 when run.Error.Contains("was not run", StringComparison.Ordinal) => "not run",
            3 when run.Error.Contains("the node refused the session", StringComparison.Ordinal) => "refused",
            _ => run.ToString(),
        };
        return $"{what}{(Audited()[before.Length..] is [("refused", _)] ? ", audited" : "")}";
    }

    private (string Outcome, string? Command)[] Audited() =>
    [
        .. File.ReadAllLines(_audit.Path)
            .Select(line => JsonElement.Parse(line))
            .Where(line => !IsOfHandshake(line))
            .Select(line => (
                line.GetProperty("outcome").GetString()!, line.TryGetProperty("command", out var command) ? command.GetString() : null)),
    ];

    /// <summary>A failed handshake is audited after its client has learned of it, and so perhaps during the next test.</summary>
    private static bool IsOfHandshake(JsonElement line) =>
        line.GetProperty("port").ValueEquals("pbm") && !line.TryGetProperty("certificate", out _);
}
