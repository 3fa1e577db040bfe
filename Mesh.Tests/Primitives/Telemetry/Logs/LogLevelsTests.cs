using Mesh.Administration;
using Mesh.Inspection;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Telemetry;

/// <summary>Levels that operators change in a program with filters of its own.</summary>
public sealed class LogLevelsTests : IDisposable
{
    private readonly FakeTimeProvider _clock = new();
    private readonly LogBuffer _printed = new(100, TimeProvider.System);
    private readonly ServiceProvider _provider;

    public LogLevelsTests()
    {
        var services = new ServiceCollection();
        services.AddSingleton<TimeProvider>(_clock);
        services.AddSingleton(TestOptions.Of());
        services.AddLogging(logging => logging
            .AddFilter("Shop.Sql", LogLevel.Error)
            .AddFilter<Printed>(null, LogLevel.Information)
            .AddFilter<Printed>("Shop.Sql", LogLevel.Error));
        services.AddMeshInspection();
        services.AddSingleton<ILoggerProvider>(new Printed(_printed));
        _provider = services.BuildServiceProvider();
    }

    private TimedLogLevels Levels => _provider.GetRequiredService<TimedLogLevels>();

    public void Dispose()
    {
        _provider.Dispose();
        _printed.Dispose();
    }

    [Theory]
    [InlineData("", LogLevel.Debug, "Mesh", LogLevel.Debug)]
    [InlineData("", LogLevel.Debug, "Shop.Sql", LogLevel.Error)]
    [InlineData("", LogLevel.Error, "Shop.Orders", LogLevel.Error)]
    [InlineData("", LogLevel.Error, "Mesh.Audit", LogLevel.Information)]
    [InlineData("Shop", LogLevel.Debug, "Shop.Orders", LogLevel.Debug)]
    [InlineData("shop.o", LogLevel.Debug, "Shop.Orders", LogLevel.Debug)]
    [InlineData("Shop", LogLevel.Debug, "Shop.Sql", LogLevel.Error)]
    [InlineData("Shop.Sql", LogLevel.Debug, "Shop.Sql", LogLevel.Debug)]
    [InlineData("Shop", LogLevel.Debug, "Mesh", LogLevel.Information)]
    [InlineData("Mesh", LogLevel.Error, "Mesh.Audit", LogLevel.Information)]
    public void ALevelHoldsForASourceUntilItsTimeIsOver(string source, LogLevel level, string category, LogLevel least)
    {
        var before = LeastOf(category);
        Assert.True(Levels.TrySet(source, level, TimeSpan.FromMinutes(10)));

        Assert.Equal((least, least), LeastOf(category));
        _clock.Advance(TimeSpan.FromMinutes(10));
        Assert.Equal(before, LeastOf(category));
    }

    [Fact]
    public void ALevelThatIsSetAgainLastsFromThenOn()
    {
        Levels.TrySet("Mesh", LogLevel.Debug, TimeSpan.FromMinutes(10));
        _clock.Advance(TimeSpan.FromMinutes(9));
        Levels.TrySet("Mesh", LogLevel.Warning, TimeSpan.FromMinutes(10));
        _clock.Advance(TimeSpan.FromMinutes(9));

        Assert.Equal((LogLevel.Warning, LogLevel.Warning), LeastOf("Mesh"));
        Levels.Reset(LogLevels.AllSources);
        Assert.Equal((LogLevel.Information, LogLevel.Information), LeastOf("Mesh"));
    }

    [Fact]
    public void TheNumberOfSourcesIsLimited()
    {
        Assert.All(Enumerable.Range(0, TimedLogLevels.MaxSources), i => Assert.True(Levels.TrySet($"Shop{i}", LogLevel.Debug, TimeSpan.FromHours(1))));

        Assert.False(Levels.TrySet("Mesh", LogLevel.Debug, TimeSpan.FromHours(1)));
        Assert.True(Levels.TrySet("shop0", LogLevel.Error, TimeSpan.FromHours(1)));
    }

    /// <summary>The least severe level that is printed, and that is kept for pbm.</summary>
    private (LogLevel Printed, LogLevel Kept) LeastOf(string category)
    {
        var (log, mark) = (_provider.GetRequiredService<ILoggerFactory>().CreateLogger(category), Guid.NewGuid().ToString());
        foreach (var level in (LogLevel[])[LogLevel.Debug, LogLevel.Information, LogLevel.Warning, LogLevel.Error])
        {
            log.Log(level, "{Mark}", mark);
        }

        var filter = LogFilter.None with { Text = mark };
        return (_printed.Last(10, filter)[0].Level, _provider.GetRequiredService<LogBuffer>().Last(10, filter)[0].Level);
    }

    private sealed class Printed(LogBuffer lines) : ILoggerProvider
    {
        public ILogger CreateLogger(string categoryName) => lines.CreateLogger(categoryName);

        public void Dispose()
        {
            // the test disposes of the lines
        }
    }
}
