namespace Shop.Drills.Support;

/// <summary>One process of the shop. It keeps its ports when it is restarted.</summary>
public sealed class Replica(string name, string directory, Dictionary<string, string> settings)
{
    private const int ExitCodeForRestart = 70;

    private static readonly HttpClient Http = new();

    private readonly Dictionary<string, string> _settings = new(settings)
    {
        ["ConnectionStrings:shop"] = $"{settings["ConnectionStrings:shop"]};Application Name={name}",
        ["Mesh:Node:Hostname"] = "127.0.0.1",
        ["Mesh:Node:Port"] = $"{Ports.Next()}",
        ["Mesh:Node:DataPort"] = $"{Ports.Next()}",
        ["Petabridge:Cmd:Port"] = $"{Ports.Next()}",
        ["Logging:Console:FormatterName"] = "simple",
        ["Logging:Console:FormatterOptions:TimestampFormat"] = "HH:mm:ss.fff ",
    };

    private readonly Lock _lock = new();
    private ChildProcess? _process;

    public string Name => name;

    public Uri Address { get; } = new($"http://127.0.0.1:{Ports.Next()}");

    public string AssemblyPath { get; init; } = typeof(ShopDb).Assembly.Location;

    public string ReadyPath { get; init; } = "/mesh/health/ready";

    public List<int> GetListeningPorts() => _process!.GetListeningPorts();

    public async Task StartAsync()
    {
        lock (_lock)
        {
            _process ??= Launch();
        }

        await Wait.UntilAsync($"{name} is ready", async () =>
        {
            RestartIfRemoved();
            try
            {
                using var response = await Http.GetAsync(new Uri(Address, ReadyPath));
                return response.IsSuccessStatusCode;
            }
            catch (HttpRequestException)
            {
                return false;
            }
        });
    }

    /// <summary>Shuts the replica down gracefully.</summary>
    public async Task StopAsync()
    {
        await using var process = TakeProcess()!;
        await process.StopAsync();
        Assert.Equal(0, process.ExitCode);
    }

    public async Task KillAsync() => await (TakeProcess()?.DisposeAsync() ?? default);

    /// <summary>Restarts a replica that its cluster has removed, as a platform must. Any other exit fails the test.</summary>
    public void RestartIfRemoved()
    {
        lock (_lock)
        {
            if (_process?.ExitCode is { } exitCode)
            {
                Assert.True(exitCode == ExitCodeForRestart, $"{name} exited with code {exitCode}. Its log is in {directory}.");
                _process = Launch();
            }
        }
    }

    private ChildProcess? TakeProcess()
    {
        lock (_lock)
        {
            var process = _process;
            _process = null;
            return process;
        }
    }

    private ChildProcess Launch() => new(
        Path.Combine(directory, $"{name}.log"),
        [
            "dotnet", AssemblyPath, "--contentRoot", AppContext.BaseDirectory, "--urls", Address.ToString(),
            .. _settings.Select(setting => $"--{setting.Key}={setting.Value}"),
        ]);
}
