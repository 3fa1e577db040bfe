using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Mesh.TypedServices;

/// <summary>
/// Decides which types have a <see cref="JsonCodec"/>: those of which it is certain what the serializer does with them. Thread-safe.
/// </summary>
internal sealed class JsonCodecs(JsonSerializerOptions options)
{
    /// <summary>Far less than the serializer allows, so that no codec has to count.</summary>
    private const int MostDepth = 16;

    private static readonly ConditionalWeakTable<JsonSerializerOptions, JsonCodecs> Known = [];

    private static readonly Type[] Integers =
        [typeof(int), typeof(long), typeof(short), typeof(sbyte), typeof(uint), typeof(ulong), typeof(ushort), typeof(byte)];

    private static readonly Type[] Scalars =
    [
        typeof(double), typeof(float), typeof(decimal), typeof(Guid), typeof(DateTime), typeof(DateTimeOffset), typeof(DateOnly),
        typeof(TimeOnly), typeof(TimeSpan),
    ];

    // Not IEnumerable<T>: it may give its items only once, and the serializer needs them after a codec has failed.
    private static readonly Type[] Lists =
    [
        typeof(List<>), typeof(IList<>), typeof(IReadOnlyList<>), typeof(IReadOnlyCollection<>), typeof(ImmutableList<>),
        typeof(ImmutableArray<>),
    ];

    private static readonly Type[] Dictionaries =
        [typeof(Dictionary<,>), typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>), typeof(ImmutableDictionary<,>)];

    private static readonly Type[] Callbacks =
        [typeof(IJsonOnSerializing), typeof(IJsonOnSerialized), typeof(IJsonOnDeserializing), typeof(IJsonOnDeserialized)];

    private readonly Lock _gate = new();
    private readonly Dictionary<Type, JsonCodec?> _codecs = [];
    private int _nesting;

    /// <summary>
    /// Lets types have codecs under these options. They may differ from <see cref="ContractJson.Options"/> in converters and names.
    /// </summary>
    public static void Allow(JsonSerializerOptions options) => Known.Add(options, new(options));

    /// <summary>Returns the codec of a type; null if the serializer has to do all.</summary>
    public static JsonCodec? Of(JsonTypeInfo json) =>
        RuntimeFeature.IsDynamicCodeCompiled && Known.TryGetValue(json.Options, out var codecs) ? codecs.Find(json.Type) : null;

    private JsonCodec? Find(Type type)
    {
        lock (_gate)
        {
            if (_nesting > 2 * MostDepth || !_codecs.TryAdd(type, null)) // a type that contains itself finds this null
            {
                return _codecs.GetValueOrDefault(type);
            }

            _nesting++;
            try
            {
                return _codecs[type] = Create(options.GetTypeInfo(type)) is { Depth: <= MostDepth } codec ? codec : null;
            }
            catch (Exception) // what is wrong with the type, the serializer says when it meets a value
            {
                return null;
            }
            finally
            {
                _nesting--;
            }
        }
    }

    private JsonCodec? Create(JsonTypeInfo json)
    {
        var type = json.Type;
        if (IsOfProgram(json.Converter) || options.Converters.Any(one => IsOfProgram(one) && one.CanConvert(type))
            || json.PolymorphismOptions is not null)
        {
            return null;
        }

        if (Nullable.GetUnderlyingType(type) is { } inner)
        {
            return Find(inner) is { } codec ? Make(typeof(NullableCodec<>), [inner], codec.Depth, codec) : null;
        }

        var generic = type.IsGenericType ? type.GetGenericTypeDefinition() : null;
        return json.Kind switch
        {
            JsonTypeInfoKind.None when type == typeof(string) => new StringCodec(json),
            JsonTypeInfoKind.None when type == typeof(bool) => new BooleanCodec(),
            JsonTypeInfoKind.None when Integers.Contains(type) => Make(typeof(IntegerCodec<>), [type], 0),
            JsonTypeInfoKind.None when type.IsEnum || Scalars.Contains(type) => Make(typeof(ConverterCodec<>), [type], 0, json),
            JsonTypeInfoKind.Enumerable when (type.IsSZArray || Lists.Contains(generic)) && Find(json.ElementType!) is { } items =>
                Make(typeof(ListCodec<,>), [type, json.ElementType!], items.Depth + 1, items),
            JsonTypeInfoKind.Dictionary when Dictionaries.Contains(generic) && Find(json.KeyType!) is StringCodec keys
                && Find(json.ElementType!) is { } values =>
                Make(typeof(DictionaryCodec<,>), [type, json.ElementType!], values.Depth + 1, keys, values),
            JsonTypeInfoKind.Object when json.ElementType is null => CreateForObject(json),
            _ => null,
        };
    }

    private JsonCodec? CreateForObject(JsonTypeInfo json)
    {
        var (type, constructor) = (json.Type, json.ConstructorAttributeProvider as ConstructorInfo);
        if (type.IsAbstract || (constructor is null && !type.IsValueType) || JsonMembers.IsOfFramework(type)
            || Callbacks.Any(type.IsAssignableTo) || JsonAttributesOf(type).Any())
        {
            return null;
        }

        var members = new List<CodecMember>();
        foreach (var member in json.Properties.Where(member => member is not { Get: null, Set: null })) // not those with [JsonIgnore]
        {
            if (member is not { Get: not null, ShouldSerialize: null, CustomConverter: null, AttributeProvider: PropertyInfo property }
                || !StringCodec.IsPlain(member.Name) || !JsonAttributesOf(property).All(IsUnderstood)
                || Find(member.PropertyType) is not { } codec)
            {
                return null;
            }

            if (member is { Set: null, AssociatedParameter: null } && codec.Depth > 0)
            {
                return null; // the serializer skips what is computed, and so runs no constructor for it
            }

            members.Add(new(member, property, codec));
        }

        var arguments = members.Count(member => member.Json.AssociatedParameter is not null);
        return members.Count > 0 && arguments == (constructor?.GetParameters().Length ?? 0)
            ? Make(typeof(ObjectCodec<>), [type], members.Max(member => member.Codec.Depth) + 1, constructor, members.ToArray())
            : null;
    }

    private static bool IsOfProgram(JsonConverter converter) => converter.GetType().Assembly != typeof(JsonSerializer).Assembly;

    private static IEnumerable<JsonAttribute> JsonAttributesOf(MemberInfo member) =>
        member.GetCustomAttributes<JsonAttribute>(inherit: true);

    private static bool IsUnderstood(JsonAttribute attribute) =>
        attribute is JsonPropertyNameAttribute or JsonPropertyOrderAttribute or JsonRequiredAttribute or JsonIncludeAttribute;

    private static JsonCodec Make(Type codec, Type[] types, int depth, params object?[] arguments)
    {
        var made = (JsonCodec)Activator.CreateInstance(codec.MakeGenericType(types), arguments)!;
        made.Depth = depth;
        return made;
    }
}
