using Mesh.Configuration;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Mesh.Hosting;

/// <summary>
/// Lets a program's host wait for as long as its node may take to stop. Otherwise the host gives up in the middle of a drain, and ends the process
/// with an exception while callers wait.
/// </summary>
/// <param name="drain">How long a node waits for what runs.</param>
internal sealed class ShutdownTimeoutSetup(DrainOptions drain) : IPostConfigureOptions<HostOptions>
{
    /// <summary>What follows the drain: 10 s for the phases in which the node leaves, see <c>akka-defaults.conf</c>, and 5 s for the host's own services.</summary>
    internal static readonly TimeSpan AfterDrain = TimeSpan.FromSeconds(15);

    public void PostConfigure(string? name, HostOptions options)
    {
        var needed = drain.Timeout + AfterDrain;
        if (options.ShutdownTimeout != Timeout.InfiniteTimeSpan && options.ShutdownTimeout < needed)
        {
            options.ShutdownTimeout = needed;
        }
    }
}
