using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Gateway.Dashboard.Hosting;

/// <summary>
/// The node's loggers, without that of antiforgery. It logs an error with a stack trace for each cookie that it can't read: that of every
/// page which was open when the node restarted, since keys are in memory, and any that a client makes up. The page just gets a new one.
/// </summary>
internal sealed class DashboardLoggers(ILoggerFactory node) : ILoggerFactory
{
    private const string Antiforgery = "Microsoft.AspNetCore.Antiforgery.DefaultAntiforgery";

    /// <inheritdoc/>
    public ILogger CreateLogger(string categoryName) => categoryName == Antiforgery ? NullLogger.Instance : node.CreateLogger(categoryName);

    /// <inheritdoc/>
    public void AddProvider(ILoggerProvider provider) => node.AddProvider(provider);

    /// <inheritdoc/>
    public void Dispose()
    {
        // the node disposes of its own
    }
}
