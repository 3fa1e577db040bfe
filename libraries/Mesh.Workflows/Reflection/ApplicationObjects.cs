using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Mesh.Workflows;

/// <summary>Reads and copies the objects that a step captures: closures, and objects of the application's own classes.</summary>
internal static class ApplicationObjects
{
    /// <summary>The number of nested objects through which a service is found. Closures, delegates and structs do not count.</summary>
    public const int MaxDepth = 4;

    private const BindingFlags DeclaredFields =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<Type, FieldInfo[]> AllFields = new();
    private static readonly ConcurrentDictionary<Type, bool> Transparent = new();
    private static readonly Assembly[] MeshAssemblies =
        [typeof(IMesh).Assembly, typeof(MeshBuilder).Assembly, typeof(StepContext).Assembly];

    public static bool IsClosure(Type type) => type.Name.StartsWith("<>c__DisplayClass", StringComparison.Ordinal);

    /// <summary>
    /// Whether Mesh may look into objects of a type. It does not look into types of .NET or Mesh, or types derived from them.
    /// </summary>
    public static bool IsTransparent(Type type) => Transparent.GetOrAdd(
        type, static type => IsClosure(type) || (!type.IsArray && type != typeof(object) && !GetHierarchy(type).Any(IsOfPlatform)));

    /// <summary>Returns all instance fields, including private ones of base classes.</summary>
    public static FieldInfo[] GetFields(Type type) => AllFields.GetOrAdd(
        type,
        static type =>
        [
            .. GetHierarchy(type)
                .SelectMany(part => part.GetFields(DeclaredFields))
                .Where(field => !field.FieldType.IsPointer && !field.FieldType.IsFunctionPointer),
        ]);

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    public static extern object MemberwiseClone(object value);

    private static IEnumerable<Type> GetHierarchy(Type type)
    {
        for (var part = type; part is not null && part != typeof(object) && part != typeof(ValueType); part = part.BaseType)
        {
            yield return part;
        }
    }

    private static bool IsOfPlatform(Type type) =>
        MeshAssemblies.Contains(type.Assembly) || type.Assembly.GetName().Name?.Split('.')[0] is "System" or "Microsoft";
}
