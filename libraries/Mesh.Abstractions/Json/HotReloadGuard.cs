using System.Collections.Concurrent;
using System.Reflection;
using System.Reflection.Metadata;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

[assembly: MetadataUpdateHandler(typeof(Mesh.TypedServices.HotReloadGuard))]

namespace Mesh.TypedServices;

/// <summary>Detects that hot reload has changed the members of a type that Mesh serializes. Thread-safe.</summary>
/// <remarks>
/// Codecs, immutability and the startup checks of a type are computed once, so a member that is added later would never be stored.
/// Services refuse changes instead, until the process restarts. Edits to method bodies have no effect here.
/// </remarks>
/// <param name="describe">Returns a text that changes whenever the serialized members of a type change.</param>
internal sealed class HotReloadGuard(Func<Type, string> describe)
{
    private readonly ConcurrentDictionary<Type, string> _descriptions = new();
    private volatile Type? _changedType;

    /// <summary>The guard that the runtime notifies.</summary>
    public static HotReloadGuard Shared { get; } = new(DescribeMembers);

    /// <summary>A type whose members have changed since its first use; null if there is none.</summary>
    public Type? ChangedType => _changedType;

    /// <summary>Called by the hot reload agent, which finds the method by its name, after the reflection caches were cleared.</summary>
    public static void UpdateApplication(Type[]? updatedTypes) => Shared.DetectChanges();

    /// <summary>Tracks a type when the serializer first uses it, if this process can be hot reloaded.</summary>
    public static void TrackIfReloadable(JsonTypeInfo type)
    {
        if (MetadataUpdater.IsSupported && (type.Kind == JsonTypeInfoKind.Object || type.Type.IsEnum))
        {
            Shared.Track(type.Type);
        }
    }

    /// <summary>Lists the properties, fields and serialization attributes of a type and its base types.</summary>
    public static string DescribeMembers(Type type)
    {
        var lines = new List<string>();
        for (var current = type; current is not null && !JsonMembers.IsOfFramework(current); current = current.BaseType)
        {
            var scope = current.IsEnum ? BindingFlags.Static : BindingFlags.Instance;
            var members = current.GetMembers(scope | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly);
            lines.AddRange(members.Where(member => member is PropertyInfo or FieldInfo).Append(current).Select(DescribeMember));
        }

        return string.Join('\n', lines.Order(StringComparer.Ordinal));
    }

    public void Track(Type type) => _descriptions.GetOrAdd(type, describe);

    public void DetectChanges() => _changedType = _descriptions.FirstOrDefault(known => describe(known.Key) != known.Value).Key;

    /// <summary>Returns why a call that may change something is refused.</summary>
    public static string DescribeRefusal(Type changedType) =>
        $"Hot reload changed the members of {TypeNames.Of(changedType)}, and new members would not be stored or sent. "
        + "Restart the application (Ctrl+R in dotnet watch).";

    private static string DescribeMember(MemberInfo member)
    {
        var attributes = member.CustomAttributes.Where(attribute => attribute.AttributeType.IsAssignableTo(typeof(JsonAttribute))
            || attribute.AttributeType == typeof(JsonStringEnumMemberNameAttribute));
        return $"{member} {string.Join(' ', attributes)}";
    }
}
