using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace Mesh.Tests.Support;

/// <summary>One real node in a process of its own, configured by its environment as a container would be.</summary>
/// <remarks>Starting and killing work on every system. Tests that send other signals need <see cref="LinuxFactAttribute"/>.</remarks>
internal sealed partial class NodeProcess : IAsyncDisposable
{
    private const int Reread = 1;
    private const int Terminate = 15;
    private const int Continue = 18;
    private const int Stop = 19;

    private static readonly string StateHome = TemporaryStateHome();

    private readonly Process _process;
    private readonly StringBuilder _output = new();
    private Process? _guard;
    private volatile bool _hasExited; // unlike Process.HasExited, it can be read during and after disposal

    private NodeProcess(string name, NodePorts ports, ProcessStartInfo start)
    {
        Name = name;
        Gateway = new Uri($"http://127.0.0.1:{ports.Gateway}");
        Address = $"127.0.0.1:{ports.Control}";
        Pbm = $"127.0.0.1:{ports.Pbm}";
        (ControlPort, DataPort) = (ports.Control, ports.Data);
        _process = new Process { StartInfo = start, EnableRaisingEvents = true };
        _process.Exited += (_, _) => _hasExited = true;
        _process.OutputDataReceived += OnOutput;
        _process.ErrorDataReceived += OnOutput;
    }

    public string Name { get; }

    public Uri Gateway { get; }

    /// <summary>The node's address in the cluster.</summary>
    public string Address { get; }

    public int ControlPort { get; }

    public int DataPort { get; }

    /// <summary>The address at which pbm reaches the node.</summary>
    public string Pbm { get; }

    public bool HasEnded => _process.HasExited;

    /// <summary>What the process has printed so far.</summary>
    public string Output
    {
        get
        {
            lock (_output)
            {
                return _output.ToString();
            }
        }
    }

    public static NodeProcess Start(string name, NodePorts ports, IEnumerable<NodePorts> seeds, params string[] args) =>
        Start(name, ports, seeds, certificates: null, args);

    /// <summary>Starts a node, with TLS if there is a directory with certificates.</summary>
    public static NodeProcess Start(string name, NodePorts ports, IEnumerable<NodePorts> seeds, string? certificates, string[] args) =>
        Start(["dotnet"], "Mesh.Node.dll", name, ports, seeds, certificates, args);

    /// <summary>Starts a node that outlives its terminal, and ignores SIGHUP until it handles the signal itself.</summary>
    public static NodeProcess StartByNohup(string name, NodePorts ports, IEnumerable<NodePorts> seeds, params string[] args) =>
        Start(["nohup", "dotnet"], "Mesh.Node.dll", name, ports, seeds, certificates: null, args);

    /// <summary>Starts a node with the services of the fault suite. The test project must reference that suite.</summary>
    public static NodeProcess StartWithServices(string name, NodePorts ports, IEnumerable<NodePorts> seeds, params string[] args) =>
        Start(["dotnet"], "Mesh.Faults.dll", name, ports, seeds, certificates: null, ["node", .. args]);

    /// <summary>Starts a <see cref="VaultNode"/>.</summary>
    public static NodeProcess StartWithVault(string name, NodePorts ports, IEnumerable<NodePorts> seeds, params string[] args) =>
        Start(["dotnet"], "Mesh.TestSupport.Nodes.dll", name, ports, seeds, certificates: null, args);

    /// <summary>Starts a node with the variable that .NET's container images set.</summary>
    public static NodeProcess StartInContainer(string environment, NodePorts ports, params string[] args) => Start(
        ["dotnet"], "Mesh.Node.dll", "node1", ports, [ports], certificates: null, args,
        ("DOTNET_RUNNING_IN_CONTAINER", "true"), ("DOTNET_ENVIRONMENT", environment));

    private static NodeProcess Start(
        string[] command, string program, string name, NodePorts ports, IEnumerable<NodePorts> seeds, string? certificates, string[] args,
        params (string Name, string Value)[] variables)
    {
        var start = new ProcessStartInfo(command[0], [.. command[1..], Path.Combine(AppContext.BaseDirectory, program), .. args])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["MESH_NODE_NAME"] = name;
        start.Environment["MESH_PORT"] = $"{ports.Control}";
        start.Environment["MESH_DATA_PORT"] = $"{ports.Data}";
        start.Environment["MESH_GATEWAY_PORT"] = $"{ports.Gateway}";
        start.Environment["MESH_PBM_PORT"] = $"{ports.Pbm}";
        start.Environment["MESH_SEEDS"] = string.Join(',', seeds.Select(seed => $"127.0.0.1:{seed.Control}"));
        start.Environment["MESH_TLS_DIRECTORY"] = certificates ?? "";
        start.Environment["XDG_STATE_HOME"] = StateHome; // what one run of the tests stores is not for the next
        start.Environment["DOTNET_RUNNING_IN_CONTAINER"] = "false"; // or it would have no store, wherever the tests run in one
        start.Environment["KUBERNETES_SERVICE_HOST"] = "";
        start.Environment["DOTNET_TC_CallCountingDelayMs"] = "FFFFF"; // optimizing hot code would take a third of its short life
        foreach (var (variable, value) in variables)
        {
            start.Environment[variable] = value;
        }

        var node = new NodeProcess(name, ports, start);
        node._process.Start();
        node._process.BeginOutputReadLine();
        node._process.BeginErrorReadLine();
        node._guard = OperatingSystem.IsWindows() ? null : Guard(node._process);
        RunningNodes.Add($"{name} (process {node._process.Id})", () => !node._hasExited);
        return node;
    }

    /// <summary>Waits until it has printed a text. Log lines arrive later than the effects that they report.</summary>
    public Task SaysAsync(string text) => Eventually.Async(
        () => Output.Contains(text, StringComparison.Ordinal), () => $"no \"{text}\" in: {Output}", TimeSpan.FromMinutes(1));

    /// <summary>Kills the process: by SIGKILL, or its equivalent on Windows.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    /// <summary>Freezes the process by SIGSTOP.</summary>
    public void Freeze() => Signal(Stop);

    /// <summary>Resumes the process by SIGCONT.</summary>
    public void Thaw() => Signal(Continue);

    /// <summary>Sends SIGHUP, on which the node reloads its configuration.</summary>
    public void Hangup() => Signal(Reread);

    /// <summary>Sends SIGTERM, and returns the exit code.</summary>
    public async Task<int> TerminateAsync()
    {
        Signal(Terminate);
        return await EndedAsync(TimeSpan.FromMinutes(1));
    }

    /// <summary>Waits until the process ends by itself, and returns the exit code.</summary>
    public async Task<int> EndedAsync(TimeSpan within)
    {
        using var patience = new CancellationTokenSource(within);
        await _process.WaitForExitAsync(patience.Token);
        return _process.ExitCode;
    }

    /// <summary>Returns the cluster that the node belongs to, and the names of its members that are Up.</summary>
    public async Task<(string? Cluster, string[] Up)> MembersAsync(HttpClient http)
    {
        var members = await http.GetFromJsonAsync<JsonElement>(new Uri(Gateway, "/v1/members"));
        return (
            members.GetProperty("clusterId").GetString(),
            [.. members.GetProperty("members").EnumerateArray()
                .Where(member => member.GetProperty("status").GetString() == "up")
                .Select(member => member.GetProperty("name").GetString()!)]);
    }

    public async Task<bool> IsReadyAsync(HttpClient http)
    {
        Assert.False(_process.HasExited, $"{Name} has ended: {Output}");
        try
        {
            using var answer = await http.GetAsync(new Uri(Gateway, "/health/ready"));
            if (answer.StatusCode != HttpStatusCode.OK)
            {
                return false;
            }

            // A node stays ready while it connects to a new peer, but tests expect the connection.
            var checks = (await answer.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("checks").EnumerateArray();
            return checks.Any(check => check.GetProperty("name").ValueEquals("links") && check.GetProperty("status").ValueEquals("pass"));
        }
        catch (Exception fault) when (fault is HttpRequestException or SocketException)
        {
            return false; // it is not listening yet
        }
    }

    /// <summary>Returns the digest and the member names of a service's ring, as the node reports them.</summary>
    public async Task<(string Digest, string[] Members)> RingAsync(HttpClient http, string service)
    {
        var ring = await http.GetFromJsonAsync<JsonElement>(new Uri(Gateway, $"/v1/rings/{service}"));
        return (
            ring.GetProperty("digest").GetString()!,
            [.. ring.GetProperty("members").EnumerateArray().Select(member => member.GetProperty("name").GetString()!)]);
    }

    /// <summary>Returns the owner of each key, as the node reports it.</summary>
    public async Task<Dictionary<string, string>> OwnersAsync(HttpClient http, string service, IEnumerable<string> keys)
    {
        var owners = new Dictionary<string, string>();
        foreach (var key in keys)
        {
            var route = await http.GetFromJsonAsync<JsonElement>(new Uri(Gateway, $"/v1/routes/{service}/{key}"));
            owners[key] = route.GetProperty("owner").GetString()!;
        }

        return owners;
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            await KillAsync();
        }

        _hasExited = true;
        _process.Dispose();
        if (_guard is not null)
        {
            await _guard.StandardInput.WriteLineAsync();
            await _guard.WaitForExitAsync();
            _guard.Dispose();
        }
    }

    private static string TemporaryStateHome()
    {
        var directory = Directory.CreateTempSubdirectory("mesh-state-home-").FullName;
        AppDomain.CurrentDomain.ProcessExit += (_, _) => Directory.Delete(directory, recursive: true);
        return directory;
    }

    /// <summary>Kills the node when this process has ended first, because a cancelled run would leave it behind.</summary>
    private static Process Guard(Process node) => Process.Start(
        new ProcessStartInfo("sh", ["-c", "read _ || kill -9 $0", $"{node.Id}"]) { RedirectStandardInput = true })!;

    private void Signal(int signal)
    {
        Assert.True(OperatingSystem.IsLinux(), "These signal numbers are those of Linux. Mark the test with [LinuxFact(Requires.Signals)].");
        Assert.Equal(0, SendSignal(_process.Id, signal));
    }

    private void OnOutput(object sender, DataReceivedEventArgs line)
    {
        lock (_output)
        {
            _output.AppendLine(line.Data);
        }
    }

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int SendSignal(int processId, int signal);
}

/// <summary>The ports on which a node listens.</summary>
internal sealed record NodePorts(int Control, int Data, int Gateway, int Pbm)
{
    public static NodePorts Free() =>
        new(Ports.Free(), Ports.Free(), Ports.Free(), Ports.Free());
}
