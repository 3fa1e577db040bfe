using Microsoft.Extensions.Logging;

namespace Mesh.Hosting;

/// <summary>Log events about the services that a starting node checks and creates.</summary>
internal static partial class StartupCheckLog
{
    [LoggerMessage(
        1605,
        LogLevel.Error,
        "Failed to create service '{Service}': its constructor, or the constructor of a dependency, threw an exception. "
        + "The node cannot start until you fix the cause.")]
    public static partial void ServiceNotMade(this ILogger log, Exception fault, string service);

    [LoggerMessage(
        1606,
        LogLevel.Warning,
        "Startup is waiting for service '{Service}': its constructor, or the constructor of a dependency, has not returned. "
        + "Move slow or blocking work out of the constructor.")]
    public static partial void ServiceTakesLong(this ILogger log, string service);

    [LoggerMessage(2369, LogLevel.Warning, "A registration for '{Service}' has no effect: Mesh does not resolve {Type}, because {Why}")]
    public static partial void RegistrationIgnored(this ILogger log, string service, string type, string why);

    [LoggerMessage(
        2371,
        LogLevel.Warning,
        "One class is registered as several services: {Class} implements {Services}, and each service has separate state for the same key. "
        + "To share the state, call AddService once, with one service interface that inherits the others")]
    public static partial void ClassAddedTwice(this ILogger log, string @class, string services);

    [LoggerMessage(
        2372,
        LogLevel.Warning,
        "A dependency could not be checked at startup: {Type} of '{Service}' was resolved without a request, with the placeholder "
        + "MeshKey '{Key}', and threw {Why} The node starts anyway. To avoid this warning, use the key and the state in methods, not in "
        + "constructors or factories")]
    public static partial void DependencyNotChecked(this ILogger log, string type, string service, string key, string why);
}
