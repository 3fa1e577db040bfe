using Microsoft.Extensions.Logging;

namespace Mesh.Hosting;

/// <summary>Log events about the application's own Akka.NET actors: 2950 to 2959 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class CoexistenceLog
{
    [LoggerMessage(
        2952,
        LogLevel.Warning,
        "The actors of ConfigureAkka are still starting. The node joins its cluster only afterward, so WithActors must not wait for a route, "
        + "a service or the cluster. Move such a wait to AddStartup.")]
    public static partial void ApplicationActorsTakeLong(this ILogger log);
}
