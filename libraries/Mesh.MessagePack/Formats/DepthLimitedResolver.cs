using System.Reflection;
using MessagePack;
using MessagePack.Formatters;
using MessagePack.Resolvers;

namespace Mesh.Formats;

/// <summary>
/// Limits how deep values are nested when they are written. MessagePack does so only for reading, and an object that contains itself would
/// end the process. Refuses objects of derived types that their base does not name, too: they would lose their own members.
/// </summary>
internal sealed class DepthLimitedResolver : IFormatterResolver
{
    /// <summary>As for JSON.</summary>
    public const int MaxDepth = 64;

    private static readonly IFormatterResolver Inner = CompositeResolver.Create(
        NativeDateTimeResolver.Instance, // keeps whether a time is local
        DynamicEnumAsStringResolver.Instance, // numbers change too easily
        ContractlessStandardResolver.Instance);

    [ThreadStatic]
    private static int _depth;

    public static DepthLimitedResolver Instance { get; } = new();

    public IMessagePackFormatter<T>? GetFormatter<T>() => Known<T>.Formatter;

    private static class Known<T>
    {
        public static readonly IMessagePackFormatter<T>? Formatter =
            Inner.GetFormatter<T>() is { } formatter && CanNest(typeof(T)) ? new Limited<T>(formatter) : Inner.GetFormatter<T>();

        private static bool CanNest(Type type) => !type.IsPrimitive && !type.IsEnum && type != typeof(string) && type != typeof(byte[]);
    }

    private sealed class Limited<T>(IMessagePackFormatter<T> inner) : IMessagePackFormatter<T>
    {
        private static readonly bool MayBeDerived =
            typeof(T) is { IsSealed: false, IsValueType: false, IsAbstract: false } && typeof(T) != typeof(object)
            && !typeof(T).IsAssignableTo(typeof(System.Collections.IEnumerable))
            && !typeof(T).IsDefined(typeof(UnionAttribute), inherit: false);

        /// <summary>The types that a union names; null for other types. MessagePack writes and reads any other as null.</summary>
        private static readonly HashSet<Type>? Union = typeof(T).IsDefined(typeof(UnionAttribute), inherit: false)
            ? [.. typeof(T).GetCustomAttributes<UnionAttribute>(inherit: false).Select(union => union.SubType)]
            : null;

        public void Serialize(ref MessagePackWriter writer, T value, MessagePackSerializerOptions options)
        {
            if (_depth >= MaxDepth)
            {
                throw new MessagePackSerializationException(
                    $"Cannot serialize {typeof(T).Name}: the value is nested more than {MaxDepth} levels deep, or contains a reference "
                    + "cycle.");
            }

            if (MayBeDerived && value is not null && value.GetType() != typeof(T) && !value.GetType().Assembly.IsDynamic)
            {
                throw new MeshException(
                    "derived-type",
                    $"{value.GetType().Name} would be deserialized as {typeof(T).Name}, and would lose its own members. Make "
                    + $"{typeof(T).Name} abstract, and add [Union(0, typeof({value.GetType().Name}))] and [JsonDerivedType] to it.",
                    Outcome.HandlerFailed,
                    Reason.HandlerThrew);
            }

            if (Union is not null && value is not null && !Union.Contains(value.GetType()))
            {
                throw new MeshException(
                    "derived-type",
                    $"{value.GetType().Name} would be deserialized as null. Add [Union({Union.Count}, typeof({value.GetType().Name}))] and "
                    + $"[JsonDerivedType] to {typeof(T).Name}.",
                    Outcome.HandlerFailed,
                    Reason.HandlerThrew);
            }

            _depth++;
            try
            {
                inner.Serialize(ref writer, value, options);
            }
            finally
            {
                _depth--;
            }
        }

        public T Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options) => Union is null || reader.IsNil
            ? inner.Deserialize(ref reader, options)
            : inner.Deserialize(ref reader, options)
                ?? throw new MessagePackSerializationException(
                    $"Cannot deserialize {typeof(T).Name}: the value has a derived type that no [Union] attribute lists in this version.");
    }
}
