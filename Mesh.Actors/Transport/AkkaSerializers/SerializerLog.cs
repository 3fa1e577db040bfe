using Microsoft.Extensions.Logging;

namespace Mesh.Transport;

/// <summary>Log events about Akka.NET's serializers: 2960 to 2963 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class SerializerLog
{
    [LoggerMessage(2960, LogLevel.Error, "Cannot send or store an Akka.NET message of type {Type}: {Reason}")]
    public static partial void MessageNotSerialized(this ILogger log, Type type, string reason);

    [LoggerMessage(2961, LogLevel.Warning, "Serializer check failed after startup, and the node continues to run: {Fault}")]
    public static partial void LateSerializerFound(this ILogger log, string fault);

    [LoggerMessage(
        2962,
        LogLevel.Warning,
        "The JSON binder {Binder} has no effect, because only AllowMessages maps names to types. To read a renamed type, keep a class with "
        + "its former name and assembly, list that class, and convert it in an event adapter.")]
    public static partial void BinderIgnored(this ILogger log, Type binder);
}
