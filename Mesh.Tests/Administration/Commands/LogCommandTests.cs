using Mesh.Administration;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Administration;

public sealed class LogCommandTests : IAsyncLifetime
{
    private readonly FakeTimeProvider _clock = new(new(2026, 11, 23, 22, 21, 55, 123, TimeSpan.Zero));
    private InspectionNode _node = null!;

    private LogBuffer Memory => _node.Services.GetRequiredService<LogBuffer>();

    public async Task InitializeAsync()
    {
        _node = await InspectionNode.StartAsync(services => services
            .AddSingleton(new LogBuffer(6, _clock))
            .AddSingleton(provider => new TimedLogLevels(
                provider.GetRequiredService<LogLevels>(), _clock, provider.GetRequiredService<ILoggerFactory>())));
        Log("Mesh", LogLevel.Information, "Cut by the bound of six lines");
        Log("Mesh", LogLevel.Information, "Joins cluster 0badcafe at node1:4053");
        Log("Mesh.Hosting.ConnectionServer", LogLevel.Debug, "Received petabridge.cmd connection from client [127.0.0.1:34872]");
        Log("Akka.Actor.ActorSystem", LogLevel.Warning,
            "[WARNING][11/23/2026 02:35:06.580Z][Thread 0014][akka://mesh/user/a] said [so]");
        Log("Shop.Orders", LogLevel.Error, "Order 17 failed\nfor a reason", new InvalidOperationException("the store\nis closed"));
        Log("Mesh", LogLevel.Critical, "\u001b[2JThis node ends");
        Log("Mesh", LogLevel.Information, "The last line");
    }

    public async Task DisposeAsync() => await _node.DisposeAsync();

    [Theory]
    [InlineData("log peek", "log-peek")]
    [InlineData("log peek -n 2 -s mesh -l info", "log-peek-filtered")]
    public async Task TheLastLinesAreShownAsTheConsoleHasThem(string line, string golden)
    {
        Golden.Is($"{golden}.txt", (await ClientRun.Of($"{_node.Address} {line}")).Output);
        Golden.Is($"{golden}.json", (await ClientRun.Of($"{_node.Address} {line} --json")).Output);
    }

    [Theory]
    [InlineData("-l warning", "said|Order 17|ends")]
    [InlineData("-l ERR", "Order 17|ends")]
    [InlineData("-l fatal", "ends")]
    [InlineData("-s akka", "said")]
    [InlineData("-s MESH.hosting", "Received")]
    [InlineData("-g CLOSED", "Order 17")]
    [InlineData("-g line -n 1", "last line")]
    [InlineData("-l error -s Mesh", "ends")]
    [InlineData("-g nothing", "")]
    public async Task FiltersAreAllToBeMet(string options, string expected)
    {
        var run = await ClientRun.Of($"{_node.Address} log peek {options}");

        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        var words = expected.Split('|');
        Assert.Equal(words.Length, run.Lines.Length);
        Assert.All(words.Zip(run.Lines), pair => Assert.Contains(pair.First, pair.Second, StringComparison.Ordinal));
    }

    [Fact]
    public async Task TheEventIdIsInTheTextAndNotInTheJson()
    {
        Memory.CreateLogger("Mesh").Log(LogLevel.Warning, new EventId(1400), "{Message}", "node2 is suspect");

        var text = await ClientRun.Of($"{_node.Address} log peek -n 1");
        var json = await ClientRun.Of($"{_node.Address} log peek -n 1 --json");

        Assert.Equal("22:21:55.123 warn  node1 Mesh[1400]: node2 is suspect\n", text.Output);
        Assert.Equal(
            """{"time":"2026-11-23T22:21:55.123Z","level":"warning","source":"Mesh","message":"node2 is suspect","exception":null}""",
            json.Lines[0]);
    }

    [Fact]
    public Task ABadFilterFailsAndIsNamed() => Golden.TableAsync(
        "log-refused.txt",
        [
            "peek -n 0",
            "peek -l loud",
            "level loud",
            "level debug --for 10",
            "level debug --for 25h",
            "level debug -s Shop.*",
            "level debug -s akka.remote",
            "tail -l loud",
        ],
        async line => (await ClientRun.Of($"{_node.Address} log {line}")).ErrorOf(1));

    [Fact]
    public async Task TheLevelOfThisNodeChangesForATime()
    {
        var log = _node.Services.GetRequiredService<ILoggerFactory>().CreateLogger("Shop.Orders");
        Assert.False(log.IsEnabled(LogLevel.Debug));

        Assert.Equal(new(0, "Shop: debug and above, until 22:26:55 UTC\n", ""), await ClientRun.Of($"{_node.Address} log level debug -s Shop --for 5m"));
        Assert.True(log.IsEnabled(LogLevel.Debug));
        Assert.Equal(
            "{\"source\":null,\"level\":\"error\",\"until\":\"2026-11-23T22:31:55.123Z\"}",
            (await ClientRun.Of($"{_node.Address} log level error --json")).Lines[0]);

        _clock.Advance(TimeSpan.FromMinutes(5));
        Assert.Equal("All sources: error and above, until 22:31:55 UTC\n", (await ClientRun.Of($"{_node.Address} log level")).Output);
        Assert.False(log.IsEnabled(LogLevel.Warning));

        Assert.Equal("This node uses its configured log levels.\n", (await ClientRun.Of($"{_node.Address} log level default")).Output);
        Assert.True(log.IsEnabled(LogLevel.Information));
    }

    [Theory]
    [InlineData("", "log-tail.txt")]
    [InlineData("--json", "log-tail.json")]
    public async Task TailShowsWhatIsSaidFromThenOnUntilItIsInterrupted(string option, string golden)
    {
        using var interrupt = new CancellationTokenSource();
        var output = new ReadAlong();
        var tail = ClientRun.Of($"{_node.Address} log tail -l info -s Mesh {option}", output, interrupt.Token);
        await Eventually.Async(() => Memory.Followers == 1, () => "nobody follows", Patience);

        Log("Mesh", LogLevel.Information, "The link to node2 is up");
        Log("Akka.Actor.ActorSystem", LogLevel.Error, "Not asked for");
        Log("Mesh", LogLevel.Debug, "Nor this");
        Log("Mesh", LogLevel.Warning, "node2 is suspect");
        await Eventually.Async(() => output.ToString().Contains("suspect"), output.ToString, Patience);
        await interrupt.CancelAsync();

        Assert.Equal(130, (await tail).ExitCode);
        Golden.Is(golden, output.ToString());
        await Eventually.Async(() => Memory.Followers == 0, () => "somebody still follows", Patience);
    }

    private void Log(string category, LogLevel level, string message, Exception? exception = null) =>
        Memory.CreateLogger(category).Log(level, exception, "{Message}", message);
}
