using System.Globalization;
using Mesh.Telemetry;
using Mesh.TestKit.Time;
using Microsoft.Extensions.Logging;

namespace Mesh.TestKit.Nodes;

/// <summary>Writes one node's log to that of its cluster, until the node is killed.</summary>
internal sealed class NodeLog(string node, NodeLife life, ClusterLog log, TimeProvider clock) : ILoggerProvider, ISupportExternalScope
{
    private IExternalScopeProvider? _scopes;

    public ILogger CreateLogger(string categoryName) => new Logger(node, life, categoryName, log, clock, this);

    public void SetScopeProvider(IExternalScopeProvider scopeProvider) => _scopes = scopeProvider;

    public void Dispose()
    {
    }

    private sealed class Logger(string node, NodeLife life, string category, ClusterLog log, TimeProvider clock, NodeLog owner) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => life.IsAlive && logLevel != LogLevel.None;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            var message = RequestLogScope.AppendTo(formatter(state, exception), owner._scopes);
            if (life.IsAlive && !IsAboutTheCluster(message))
            {
                log.Add(string.Create(
                    CultureInfo.InvariantCulture,
                    $"{clock.GetUtcNow():MM-dd HH:mm:ss.fff} {node} {logLevel} {category}: "
                    + $"{message}{(exception is null ? "" : $" {exception.ReadAll()}")}"));
            }
        }

        /// <summary>Akka's own lines about connections and members; Mesh says the same in fewer words.</summary>
        private bool IsAboutTheCluster(string message) =>
            category.StartsWith("Akka", StringComparison.Ordinal)
            && (message.Contains("/system/", StringComparison.Ordinal) || message.Contains("[remoting (", StringComparison.Ordinal));
    }
}
