using Microsoft.Extensions.Logging;

namespace Mesh.Hosting;

/// <summary>Log events about the versions of dependencies: 2390 to 2399 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class DependencyLog
{
    [LoggerMessage(
        2390,
        LogLevel.Warning,
        "Serializer check is incomplete: Mesh cannot read the serializer table of this version of Akka.NET. The node checks the serializers "
        + "of the configuration and of a SerializationSetup, but none that code has added with AddSerializer. Update Mesh")]
    public static partial void SerializerCheckIncomplete(this ILogger log);
}
