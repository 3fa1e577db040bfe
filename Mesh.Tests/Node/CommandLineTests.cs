using System.Net;
using Mesh.Node.Cli;
using Mesh.Tests.Support;

namespace Mesh.Tests.Node;

public sealed class CommandLineTests : IDisposable
{
    private readonly StringWriter _out = new();
    private readonly StringWriter _error = new();

    public void Dispose()
    {
        _out.Dispose();
        _error.Dispose();
    }

    [Fact]
    public async Task TheDefaultDeploymentIsSound()
    {
        Assert.Equal(0, await Run("--check-config"));
        Assert.StartsWith("The configuration is valid.", _out.ToString(), StringComparison.Ordinal);
        Assert.Contains("echo (Mesh.Node.Services.Echo), sessions (Mesh.Node.Services.Sessions)", _out.ToString(), StringComparison.Ordinal);
        Assert.Contains("http://127.0.0.1:8080/", _out.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task TheContainersDeploymentIsSound()
    {
        var hocon = Path.Combine(AppContext.BaseDirectory, "hocon");

        Assert.Equal(0, await Run(
            [("MESH_TLS_ALLOW_UNAUTHENTICATED_PEERS", "on")],
            "--check-config", "--config", Path.Combine(hocon, "node.conf"), "--config", Path.Combine(hocon, "compose.conf")));
        Assert.Matches(@"listening on (0\.0\.0\.0|::)", _out.ToString()); // the second one where there is only IPv6
    }

    [Theory]
    [InlineData("--nodes 0", "--nodes is 0", "1 to 9")]
    [InlineData("--nodes 10", "--nodes is 10", "1 to 9")]
    [InlineData("--health nowhere", "--health is nowhere", "http:// or https://")]
    [InlineData("--health ftp://x/", "--health is ftp://x/", "http:// or https://")]
    [InlineData("--nodez 3", "'--nodez'")]
    [InlineData("--nodes three", "--nodes is three", "1 to 9")]
    [InlineData("--config", "'--config'")]
    public async Task AWrongCommandLineIsNamed(string line, params string[] fault)
    {
        Assert.Equal(1, await Run(line.Split(' ')));
        Mentions.All(_error.ToString(), fault);
    }

    [Fact]
    public async Task EveryFaultOfTheConfigurationIsToldAtOnce()
    {
        using var file = new TemporaryFile("mesh { node.port = seven, gateway.port = 0, gatway = 1 }");

        Assert.Equal(78, await Run("--check-config", "--config", file.Path));
        Mentions.Each(
            _error.ToString().TrimEnd().Split('\n'),
            ["mesh.gatway is unknown", "mesh.gateway", $"({file.Path}, line 1)"],
            ["mesh.node.port is seven", "1 to 65535", $"({file.Path}, line 1)"],
            ["mesh.gateway.port is 0", "1 to 65535", $"({file.Path}, line 1)"],
            ["3 errors"]);
        Assert.Empty(_out.ToString());
    }

    [Fact]
    public async Task AFileThatIsNotThereIsAFault()
    {
        Assert.Equal(78, await Run("--check-config", "--config", "/no/such.conf"));
        Mentions.All(_error.ToString(), "--config is /no/such.conf", "readable file");
    }

    [Fact]
    public async Task ALaterFileWins()
    {
        using var one = new TemporaryFile("mesh.node { name = one, weight = 2 }");
        using var two = new TemporaryFile("mesh.node.name = two");

        Assert.Equal(0, await Run("--check-config", "--config", one.Path, "--config", two.Path));
        Assert.Contains("two, weight 2", _out.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task ABadConfigurationStartsNothing()
    {
        using var file = new TemporaryFile("mesh.node.weight = heavy");

        Assert.Equal(78, await Run("--config", file.Path));
        Assert.Empty(_out.ToString());
    }

    [Fact]
    public async Task ANodeThatDoesNotAnswerIsNotHealthy()
    {
        var url = $"http://127.0.0.1:{Ports.Free(1)[0]}/health/ready";

        Assert.Equal(1, await Run("--health", url));
        Assert.StartsWith($"Health check failed: {url} did not answer", _error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task TheNodeThatIsAskedForItsHealthIsTheConfiguredOne()
    {
        var port = Ports.Free(1)[0];

        Assert.Equal(1, await Run([("MESH_GATEWAY_PORT", $"{port}"), ("MESH_GATEWAY_HOST", "0.0.0.0")], "--health"));
        Assert.StartsWith($"Health check failed: http://127.0.0.1:{port}/health/ready", _error.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(HttpStatusCode.OK, 0)]
    [InlineData(HttpStatusCode.ServiceUnavailable, 1)]
    public async Task HealthIsWhatTheNodeAnswers(HttpStatusCode status, int exitCode)
    {
        using var node = new HttpListener();
        var url = $"http://127.0.0.1:{Ports.Free(1)[0]}/";
        node.Prefixes.Add(url);
        node.Start();

        var asked = Run("--health", $"{url}health/ready");
        var context = await node.GetContextAsync();
        context.Response.StatusCode = (int)status;
        context.Response.Close("why"u8.ToArray(), willBlock: true);

        Assert.Equal(exitCode, await asked);
        Assert.StartsWith($"HTTP/1.1 {(int)status}", _out.ToString(), StringComparison.Ordinal);
        Assert.EndsWith("why", _out.ToString().TrimEnd(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("MESH_NODE_PORT", "MESH_NODE_PORT (perhaps you meant MESH_PORT)")] // the name that follows from the key
    [InlineData("MESH_SEED", "MESH_SEED (perhaps you meant MESH_SEEDS)")]
    [InlineData("MESH_SERVICE_HOST", "MESH_SERVICE_HOST")]
    public async Task AVariableThatNothingReadsIsTold(string name, string told)
    {
        Assert.Equal(0, await Run([("MESH_PORT", "4053"), (name, "4153"), ("MESHES", "1")], "--check-config"));

        Assert.Equal([$"  unused    {told}: no Mesh setting reads this variable"], _out.ToString().Split(Environment.NewLine).Where(line => line.Contains("unused")));
    }

    [Fact]
    public async Task WhatKubernetesSetsForAServiceIsToldAndLeftOut()
    {
        Assert.Equal(0, await Run([("MESH_PORT", "tcp://10.0.0.1:4053")], "--check-config"));

        Mentions.All(_out.ToString(), "  unused    MESH_PORT:", "tcp://10.0.0.1:4053", "Kubernetes", "mesh.node.port");
    }

    private Task<int> Run(params string[] args) => Run([], args);

    private Task<int> Run((string Name, string? Value)[] environment, params string[] args) =>
        NodeCommand.RunAsync(args, new CommandEnvironment(_out, _error, TestDeployment.Variables(environment))
        {
            Variables = environment.Select(variable => variable.Name),
            HealthTimeout = TimeSpan.FromMinutes(1),
        });
}
