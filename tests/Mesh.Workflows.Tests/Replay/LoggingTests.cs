using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Workflows.Tests;

public sealed class LoggingTests
{
    [Fact]
    public async Task Provider_ThatWritesAsynchronously_WritesAndDoesNotBlockTheInstance()
    {
        using var provider = new AsynchronousProvider();
        var scripts = new Scripts();
        scripts.ByClass[typeof(FirstBuild)] = async run =>
        {
            run.Log.Log(LogLevel.Warning, default, "waiting", null, (text, _) => text);
            await run.Context.ReceiveAsync<Approval>("approval");
            return "done";
        };
        var clock = new FakeTimeProvider();
        await using var cluster = await MeshTestCluster.StartAsync(1, clock, mesh => mesh.AddWorkflow<IJob, FirstBuild>(), new()
        {
            Services = services => services.AddSingleton(scripts).AddScoped<Scoped>().AddSingleton<ILoggerProvider>(provider),
        });
        var job = cluster.Get<IJob>("42");
        await job.StartAsync("input");
        await cluster.RunFor(job, TimeSpan.Zero);

        provider.Connected.SetResult();
        await job.Approve(new());

        Assert.Equal("done", (await cluster.RunToEnd(job)).Result);
        Assert.Equal("waiting", await provider.Written.Task.WaitAsync(TimeSpan.FromMinutes(1)));
    }

    private sealed class AsynchronousProvider : ILoggerProvider, ILogger
    {
        public TaskCompletionSource Connected { get; } = new();

        public TaskCompletionSource<string> Written { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ILogger CreateLogger(string categoryName) => categoryName == typeof(FirstBuild).FullName ? this : NullLogger.Instance;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            _ = WriteAsync(formatter(state, exception));

        public void Dispose()
        {
        }

        private async Task WriteAsync(string line)
        {
            await Connected.Task;
            Written.TrySetResult(line);
        }
    }
}
