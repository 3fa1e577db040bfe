using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.IO.Hashing;
using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.Json;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>The members of a state type that have <see cref="IndexedAttribute"/>. Immutable.</summary>
internal sealed class StateIndexes
{
    /// <summary>The maximum number of indexes. Each index adds a row to every key, and work to every commit.</summary>
    public const int MaxCount = 16;

    private static readonly ConditionalWeakTable<JsonSerializerOptions, ConcurrentDictionary<Type, StateIndexes>> Cache = [];

    private StateIndexes(Type state, JsonSerializerOptions json)
    {
        (State, Json) = (state, json);
        Members = [.. FindMembers(state).Select(member => Create(member, view: null))];
        if (ViewReader.FindType(state) is { } type)
        {
            var reader = new ViewReader(type, json);
            Members = Members.AddRange(FindMembers(type).Select(member => Create(member, reader)));
        }

        IndexedMember Create(MemberInfo member, ViewReader? view) => new(member, IndexEncoding.Find(GetType(member), json)!, json, view);
    }

    public Type State { get; }

    public JsonSerializerOptions Json { get; }

    public ImmutableArray<IndexedMember> Members { get; }

    /// <summary>The members that queries can name.</summary>
    public IEnumerable<IndexedMember> Queryable => Members.Where(member => !member.IsSystem);

    public static bool AreDeclaredBy(Type state) => FindMembers(state).Any();

    /// <summary>Returns the indexes of a type that <see cref="Validate"/> has accepted.</summary>
    public static StateIndexes Get(Type state, JsonSerializerOptions json) =>
        Cache.GetOrCreateValue(json).GetOrAdd(state, static (state, json) => new(state, json), json);

    /// <summary>Returns an error for each member that cannot be indexed.</summary>
    public static IEnumerable<string> Validate(Type state) => ViewReader.FindType(state) is { } view
        ? ValidateMembers(view, MaxCount - FindMembers(state).Count(member => !member.IsDefined(typeof(SystemIndexAttribute))))
        : ValidateMembers(state, MaxCount);

    /// <summary>Reads stored state. Constructors and converters may throw anything.</summary>
    /// <param name="json">The state.</param>
    /// <param name="member">The member that the caller needs.</param>
    public object ReadState(byte[] json, IndexedMember member) => FindRename(json, member.IsOfView) is { } rename
        ? throw new JsonException(rename)
        : JsonSerializer.Deserialize(json, Json.GetTypeInfo(State)) ?? throw new JsonException("The stored state is null.");

    /// <summary>Returns why stored state must not be indexed or returned by a query; null if it has no renamed member.</summary>
    /// <param name="json">The state.</param>
    /// <param name="usesView">Whether the reader also needs the view in the state of a workflow.</param>
    public string? FindRename(byte[] json, bool usesView)
    {
        if (!usesView || ViewReader.FindType(State) is not { } view)
        {
            return MemberRule.FindRename(json, Json.GetTypeInfo(State));
        }

        using var document = JsonDocument.Parse(json, new() { MaxDepth = int.MaxValue });
        return document.RootElement.TryGetProperty(QueryView.Member, out var value)
            ? MemberComparison.CompareValue(Json.GetTypeInfo(view), JsonMarshal.GetRawUtf8Value(value).ToArray()).Rename?.Describe()
            : null;
    }

    /// <summary>Finds a member by its name in JSON, in any case.</summary>
    public IndexedMember? Find(string name) =>
        Queryable.FirstOrDefault(member => member.Name == name)
            ?? Queryable.FirstOrDefault(member => member.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    private static IEnumerable<string> ValidateMembers(Type state, int maxCount)
    {
        var members = FindMembers(state).ToArray();
        foreach (var member in members)
        {
            var name = $"{TypeNames.Of(state)}.{member.Name}";
            if (member is not (FieldInfo { IsPublic: true, IsStatic: false } or PropertyInfo { GetMethod: { IsPublic: true, IsStatic: false } }))
            {
                yield return $"{name} has [Indexed], but is not a public instance member.";
            }
            else if (IndexEncoding.Find(GetType(member), ContractJson.Options) is null)
            {
                yield return $"{name} has [Indexed], but {TypeNames.Of(GetType(member))} cannot be indexed. Index a computed property of the "
                    + $"type {IndexEncoding.SupportedTypes}.";
            }
        }

        if (members.Length > maxCount)
        {
            yield return $"{TypeNames.Of(state)} has {members.Length} members with [Indexed]; the maximum is {maxCount}.";
        }
    }

    private static IEnumerable<MemberInfo> FindMembers(Type state) => state
        .GetMembers(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static)
        .Where(member => member is PropertyInfo or FieldInfo && Attribute.IsDefined(member, typeof(IndexedAttribute)))
        .OrderBy(member => member.Name, StringComparer.Ordinal);

    private static Type GetType(MemberInfo member) => member is PropertyInfo property ? property.PropertyType : ((FieldInfo)member).FieldType;
}

/// <summary>An indexed member of a state type.</summary>
internal sealed class IndexedMember
{
    private readonly Func<object, object?> _get;

    public IndexedMember(MemberInfo member, IndexEncoding encoding, JsonSerializerOptions json, ViewReader? view = null)
    {
        var version = member.GetCustomAttribute<IndexedAttribute>()!.Version;
        Encoding = encoding;
        IsOfView = view is not null;
        IsSystem = member.IsDefined(typeof(SystemIndexAttribute));
        var name = (IsOfView ? QueryView.Prefix : "") + QueryDocument.GetMemberName(member, json);
        Definition = new(name, version == 0 ? encoding.Name : $"{encoding.Name} v{version}");
        Replacement = encoding.OperandType.IsEnum ? Definition with { Encoding = $"{Definition.Encoding} {HashEnum(encoding):x8}" } : null;

        var state = Expression.Parameter(typeof(object));
        var value = Expression.MakeMemberAccess(Expression.Convert(state, member.DeclaringType!), member);
        var get = Expression.Lambda<Func<object, object?>>(Expression.Convert(value, typeof(object)), state).Compile();
        _get = view is null ? get : whole => view.Read(whole) is { } part ? get(part) : null;
    }

    /// <summary>The index that all versions of the application share. <see cref="ActiveIndexes"/> tells whether a node uses it.</summary>
    public IndexDefinition Definition { get; }

    /// <summary>The index that only versions with the same enum members and the same JSON names share; null for other types.</summary>
    public IndexDefinition? Replacement { get; }

    public IndexEncoding Encoding { get; }

    public string Name => Definition.Member;

    public bool IsOfView { get; }

    /// <summary>Whether the member has <see cref="SystemIndexAttribute"/>.</summary>
    public bool IsSystem { get; }

    public object? Read(object state) => _get(state);

    public byte[] GetValue(object state)
    {
        var value = _get(state);
        return value is null && IsSystem ? [] : Encoding.Encode(value);
    }

    private static uint HashEnum(IndexEncoding encoding)
    {
        var hash = new XxHash32();
        foreach (var name in Enum.GetNames(encoding.OperandType).Order(StringComparer.Ordinal))
        {
            var value = (Enum)Enum.Parse(encoding.OperandType, name);
            hash.Append(System.Text.Encoding.UTF8.GetBytes($"{name}={value.ToString("D")},"));
            try
            {
                hash.Append(encoding.Convert(value));
            }
            catch (Exception)
            {
                // A converter may refuse a member that is never stored.
            }
        }

        return hash.GetCurrentHashAsUInt32();
    }
}
