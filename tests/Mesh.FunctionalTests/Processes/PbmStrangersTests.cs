using System.Text.Json;
using Mesh.Identity;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Processes;

/// <summary>A real node whose pbm port is reachable from outside, and every kind of stranger there.</summary>
public sealed class PbmStrangersTests : IDisposable
{
    private const string Change = "cluster down-unreachable";

    private readonly PbmTokens _tokens = new();
    private readonly Certificates _ours = new("node1");
    private readonly Certificates _others = new();
    private readonly TemporaryFile _audit = new("");

    public void Dispose()
    {
        _tokens.Dispose();
        _ours.Dispose();
        _others.Dispose();
        _audit.Dispose();
    }

    [LinuxFact(Requires.Signals)]
    public async Task OnlyWhoShowsBothCertificateAndTokenGetsInAndOnlyAnOperatorChangesAnything()
    {
        using var file = new TemporaryFile(Settings(_tokens.Hocon));
        using var wrong = new TemporaryFile(AccessToken.New());
        await using var node = await StartAsync(file);
        var (anna, vera, cook, late) = (Certificate("anna", Roles.Operator), Certificate("vera", Roles.Viewer), Certificate("cook", "cook"), Certificate("late", Roles.Operator, expired: true));
        var foreign = Foreign();

        string[] noTls = ["TLS", "--certificate FILE", "PBM_CERTIFICATE"];
        string[] noTrust = ["refused your certificate", "its log"];
        string[] noRole = ["\"cluster down-unreachable\"", "not run", "role operator", "role viewer"];
        (string Stranger, string Shown, string Line, int ExitCode, string[] Said)[] table =
        [
            ("no certificate", _tokens.AsOperator, Change, 3, noTls),
            ("another authority", $"{foreign} {_tokens.AsOperator}", Change, 3, noTrust),
            ("expired", $"{late} {_tokens.AsOperator}", Change, 3, noTrust),
            ("another role", $"{cook} {_tokens.AsOperator}", Change, 3, noTrust),
            ("no token", anna, Change, 3, ["refused the session", "token is required", "--token-file FILE"]),
            ("a wrong token", $"{anna} --token-file {wrong.Path}", Change, 3, ["refused the session", "token is unknown"]),
            ("a viewer's token", $"{anna} {_tokens.AsViewer}", Change, 1, noRole),
            ("a viewer's certificate", $"{vera} {_tokens.AsOperator}", Change, 1, noRole),
            ("a viewer who looks", $"{vera} {_tokens.AsViewer}", "cluster leader", 0, ["akka.ssl.tcp://mesh@"]),
            ("an operator", $"{anna} {_tokens.AsOperator}", Change, 0, ["No member is unreachable."]),
            ("a node", $"{Of("node1")} {_tokens.AsOperator}", "cluster leader", 0, ["akka.ssl.tcp://mesh@"]),
        ];
        var refusals = 0;
        foreach (var (stranger, shown, line, exitCode, said) in table)
        {
            var run = await ClientRun.Of($"{shown} {node.Pbm} {line}");
            Assert.True(exitCode == run.ExitCode, $"{stranger}: {run}");
            Mentions.All(run.Output + run.Error, said);
            IsSilentAboutTokens(run.Output + run.Error);

            // A client learns of a failed handshake before the node has audited it.
            refusals += exitCode == 0 ? 0 : 1;
            await Eventually.Async(() => File.ReadAllLines(_audit.Path).Length >= refusals, () => $"{stranger} is not audited", Patience);
        }

        (string, string?, string?, string?, string[])[] wanted =
        [
            ("refused", null, null, null, ["certificate"]),
            ("refused", null, null, null, ["anna (operator)", "not issued by this cluster's certificate authority"]),
            ("refused", null, null, null, ["late (operator)", "expired"]),
            ("refused", null, null, null, ["cook (cook)", "does not have the role node or operator or viewer"]),
            ("refused", null, "anna (operator)", null, ["token is required"]),
            ("refused", null, "anna (operator)", null, ["token is unknown"]),
            ("refused", "vera", "anna (operator)", Change, ["requires the role operator"]),
            ("refused", "olga", "vera (viewer)", Change, ["requires the role operator"]),
            ("begun", "olga", "anna (operator)", Change, []),
            ("done", "olga", "anna (operator)", Change, []),
        ];
        var lines = (await File.ReadAllLinesAsync(_audit.Path)).Select(line => JsonElement.Parse(line)).ToArray();
        Assert.Equal(wanted.Select(one => (one.Item1, one.Item2, one.Item3, one.Item4)).Skip(1), lines.Select(Read).Skip(1));
        Assert.All(
            wanted.Zip(lines).Skip(1).Where(one => one.First.Item5 is not []),
            one => Mentions.All(Text(one.Second, "detail"), one.First.Item5));
        Assert.All(lines, line => Assert.Equal(("node1", "pbm"), (Text(line, "node"), Text(line, "port"))));
        Assert.All(lines, line => Assert.StartsWith("127.0.0.1:", Text(line, "address")?.Replace("[::ffff:127.0.0.1]", "127.0.0.1", StringComparison.Ordinal), StringComparison.Ordinal));

        await ReplacedAsync(node, file, $"{anna} {_tokens.AsViewer}", $"{anna} {_tokens.AsOperator}");
        Assert.Equal(0, await node.TerminateAsync());
        Assert.Contains("olga, certificate anna (operator)", node.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("to (null)", node.Output, StringComparison.Ordinal);
        IsSilentAboutTokens(node.Output);
        IsSilentAboutTokens(await File.ReadAllTextAsync(_audit.Path));
    }

    /// <summary>Replaces and removes tokens by SIGHUP, which never takes away the last one.</summary>
    private async Task ReplacedAsync(NodeProcess node, TemporaryFile file, string viewer, string asOperator)
    {
        await File.WriteAllTextAsync(file.Path, Settings(""));
        node.Hangup();
        await node.SaysAsync("no access token for pbm is configured");
        Assert.Equal(0, (await ClientRun.Of($"{viewer} {node.Pbm} cluster leader")).ExitCode);

        await File.WriteAllTextAsync(file.Path, $"mesh.formation.alone = on\n{Audit}");
        node.Hangup();
        await node.SaysAsync("The new configuration has no token for pbm");
        Assert.Equal(0, (await ClientRun.Of($"{viewer} {node.Pbm} cluster leader")).ExitCode);

        await File.WriteAllTextAsync(
            file.Path, Settings($"mesh.access.tokens.olga {{ hashes = [\"{AccessToken.HashOf(_tokens.Operator)}\"], scopes = [mesh.operator] }}\n"));
        node.Hangup();
        await Eventually.Async(async () => (await ClientRun.Of($"{viewer} {node.Pbm} cluster leader")).ExitCode == 3, () => node.Output, Patience);
        Assert.Equal(0, (await ClientRun.Of($"{asOperator} {node.Pbm} cluster leader")).ExitCode);
    }

    [LinuxFact(Requires.Signals)]
    public async Task ACertificateForANodeWithoutTlsIsNamedAsTheCause()
    {
        using var file = new TemporaryFile("mesh.formation.alone = on");
        await using var node = await StartAsync(file, hasTls: false);

        var run = await ClientRun.Of($"{Certificate("anna", Roles.Operator)} {node.Pbm} cluster leader");

        Assert.Equal(3, run.ExitCode);
        Assert.EndsWith("If the node does not use TLS, omit --certificate and unset PBM_CERTIFICATE.", run.Error.TrimEnd(), StringComparison.Ordinal);
    }

    private async Task<NodeProcess> StartAsync(TemporaryFile file, bool hasTls = true)
    {
        var ports = NodePorts.Free();
        var node = NodeProcess.Start("node1", ports, [ports], hasTls ? _ours.Directory : null, ["--config", file.Path]);
        using var http = new HttpClient();
        await Eventually.Async(() => node.IsReadyAsync(http), () => node.Output, Patience);
        return node;
    }

    private string Audit => $"mesh.audit.file = \"{_audit.Path.EscapeForHocon()}\"\n";

    private string Settings(string tokens) => $"mesh.formation.alone = on\npetabridge.cmd.host = \"0.0.0.0\"\n{Audit}{tokens}";

    private string Certificate(string name, string role, bool expired = false)
    {
        _ours.Issue(name, role, expired);
        return Of(name);
    }

    private string Of(string name) => $"--certificate {TlsFiles.In(_ours.Directory, name).Certificate}";

    /// <summary>A client that trusts this cluster's authority, but has a certificate of another one.</summary>
    private string Foreign()
    {
        _others.Issue("anna", Roles.Operator);
        File.Copy(TlsFiles.In(_ours.Directory, "anna").Authorities, TlsFiles.In(_others.Directory, "anna").Authorities, overwrite: true);
        return $"--certificate {TlsFiles.In(_others.Directory, "anna").Certificate}";
    }

    private void IsSilentAboutTokens(string text)
    {
        Assert.DoesNotContain(_tokens.Operator, text, StringComparison.Ordinal);
        Assert.DoesNotContain(_tokens.Viewer, text, StringComparison.Ordinal);
    }

    private static (string, string?, string?, string?) Read(JsonElement line) =>
        (Text(line, "outcome")!, Text(line, "token"), Text(line, "certificate"), Text(line, "command"));

    private static string? Text(JsonElement line, string member) =>
        line.TryGetProperty(member, out var value) ? value.GetString() : null;
}
