using System.Reflection;
using System.Runtime.Serialization;
using System.Text.Json.Serialization;
using MessagePack;
using MessagePack.Resolvers;

namespace Mesh.Formats;

/// <summary>
/// Finds what does not survive a round trip through MessagePack, in a type and all that it contains. The type has passed the check for
/// JSON, so only the differences are checked.
/// </summary>
internal sealed class TypeCheck(MessagePackSerializerOptions options)
{
    private static readonly byte[] EmptyArray = [0x90];
    private static readonly byte[] EmptyMap = [0x80];

    /// <summary>
    /// Without the contractless resolver, which takes any object by its members: for framework types these are not the data.
    /// </summary>
    private readonly MessagePackSerializerOptions _known = options.WithResolver(
        CompositeResolver.Create(NativeDateTimeResolver.Instance, DynamicEnumAsStringResolver.Instance, StandardResolver.Instance));

    private readonly HashSet<Type> _checked = [];

    /// <summary>Returns a sentence for each fault that no earlier call has returned.</summary>
    /// <param name="type">The type.</param>
    /// <param name="what">What has this type, for example "the result".</param>
    public IEnumerable<string> FaultsOf(Type type, string what)
    {
        var faults = new List<string>();
        Check(type, what, faults);
        return faults;
    }

    private void Check(Type declared, string what, List<string> faults)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (!_checked.Add(type))
        {
            return;
        }

        var before = faults.Count;
        if (!IsOfFramework(type) && !type.IsValueType && !type.IsSealed)
        {
            CheckDerived(type, faults);
        }

        if (faults.Count == before && WhyNot(type) is { } reason)
        {
            faults.Add($"{what} has the type {NameOf(type)}, which MessagePack cannot serialize: {reason}");
        }

        if (faults.Count > before || type.IsEnum || type.IsDefined(typeof(MessagePackFormatterAttribute)))
        {
            return;
        }

        if (type.IsArray)
        {
            Check(type.GetElementType()!, $"an element of {NameOf(type)}", faults);
        }
        else if (IsOfFramework(type))
        {
            foreach (var part in type.GenericTypeArguments)
            {
                Check(part, $"an element of {NameOf(type)}", faults);
            }
        }
        else
        {
            CheckMembers(type, faults);
        }
    }

    /// <summary>Tries the type with the serializer; returns why it is unsupported, or null.</summary>
    private string? WhyNot(Type type)
    {
        if (!type.IsVisible)
        {
            return "the type is not public. Make it public.";
        }

        if (!IsOfFramework(type) && HasLostConverter(type))
        {
            return "the type has [JsonConverter], which MessagePack ignores. Add [MessagePackFormatter].";
        }

        foreach (var sample in new[] { EmptyArray, EmptyMap })
        {
            try
            {
                MessagePackSerializer.Deserialize(type, sample, type.IsGenericType || !IsOfFramework(type) ? options : _known);
                return null;
            }
            catch (MessagePackSerializationException fault) when (fault.GetBaseException() is var cause && IsOfType(cause))
            {
                return cause.Message;
            }
            catch (MessagePackSerializationException)
            {
                // the sample was no such value, which says nothing about the type
            }
        }

        return null;
    }

    /// <summary>Whether no value of the type could be read, not just the sample.</summary>
    private static bool IsOfType(Exception cause) =>
        cause is FormatterNotRegisteredException or TypeLoadException or MemberAccessException or NotSupportedException
        || cause.GetType().Name == "MessagePackDynamicObjectResolverException"; // which is not public

    /// <summary>Derived types lose their own members, unless the attributes of their base give them numbers.</summary>
    private void CheckDerived(Type type, List<string> faults)
    {
        var known = type.GetCustomAttributes<UnionAttribute>(inherit: false).Select(union => union.SubType).ToHashSet();
        foreach (var missing in type.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false)
            .Select(derived => derived.DerivedType).Where(derived => derived != type && !known.Contains(derived)))
        {
            faults.Add(
                $"{NameOf(missing)} would be deserialized as {NameOf(type)}, or not at all. Add [Union({known.Count}, "
                + $"typeof({NameOf(missing)}))] to {NameOf(type)}{(type.IsAbstract ? "" : ", and make that type abstract")}.");
        }

        foreach (var derived in known)
        {
            Check(derived, $"a derived type of {NameOf(type)}", faults);
        }
    }

    private void CheckMembers(Type type, List<string> faults)
    {
        var members = MembersOf(type).ToArray();
        if (IsOpaque(type, members))
        {
            faults.Add(
                $"{NameOf(type)} would be deserialized as empty, because MessagePack cannot set any of its members. Add "
                + "[MessagePackFormatter].");
            return;
        }

        CheckOrder(type, members, faults);
        foreach (var member in members)
        {
            var path = $"{NameOf(type)}.{member.Name}";
            var isIgnored = member.IsDefined(typeof(IgnoreMemberAttribute)) || member.IsDefined(typeof(IgnoreDataMemberAttribute));
            if (!IsPublic(member))
            {
                if (member.IsDefined(typeof(JsonIncludeAttribute)) && !isIgnored)
                {
                    faults.Add(
                        $"{path} has [JsonInclude], but MessagePack does not serialize non-public members. Make it public, or add "
                        + "[IgnoreMember] if the value is not needed.");
                }
            }
            else if (member.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: JsonIgnoreCondition.Always })
            {
                if (!isIgnored)
                {
                    faults.Add($"{path} has [JsonIgnore], but MessagePack would still serialize it. Add [IgnoreMember].");
                }
            }
            else if (!isIgnored)
            {
                CheckMember(type, member, path, faults);
            }
        }
    }

    private void CheckMember(Type type, MemberInfo member, string path, List<string> faults)
    {
        var parameters = ParametersOf(type, member.Name);
        var isRead = IsRead(type, member);
        if (!isRead && member is PropertyInfo property
            && (IsStored(property) || (property.CanWrite && property.IsDefined(typeof(JsonIncludeAttribute)))))
        {
            faults.Add(
                $"{path} would be lost, because MessagePack cannot set it. Add a public set or init accessor, or a constructor parameter.");
        }
        else if (parameters.Any(HasOwnDefault))
        {
            faults.Add(
                $"{path} would lose its default value when a caller omits it, because MessagePack ignores the defaults of constructor "
                + "parameters. Make it an init property.");
        }
        else if (isRead && member.IsDefined(typeof(JsonPropertyNameAttribute)) && !HasKey(type, member))
        {
            faults.Add(
                $"{path} has [JsonPropertyName], which MessagePack ignores, so renaming the member would lose its value. Remove the "
                + $"attribute, or add [MessagePackObject] to {NameOf(type)} and [Key] to its members.");
        }
        else if (isRead && HasLostConverter(member))
        {
            faults.Add($"{path} has [JsonConverter], which MessagePack ignores. Add [MessagePackFormatter].");
        }
        else if (!member.IsDefined(typeof(MessagePackFormatterAttribute)))
        {
            Check(member is FieldInfo field ? field.FieldType : ((PropertyInfo)member).PropertyType, path, faults);
        }
    }

    /// <summary>MessagePack gives a constructor the numbered members in the order of their numbers, whatever its parameters are called.</summary>
    private static void CheckOrder(Type type, MemberInfo[] members, List<string> faults)
    {
        var numbered = members.Where(member => HasKey(type, member) && member.GetCustomAttribute<KeyAttribute>()!.IntKey is not null)
            .OrderBy(member => member.GetCustomAttribute<KeyAttribute>()!.IntKey).ToArray();
        var all = type.GetConstructors();
        var constructor = all is [var only] ? only : all.FirstOrDefault(one => one.IsDefined(typeof(SerializationConstructorAttribute)));
        foreach (var (parameter, given) in (constructor?.GetParameters() ?? []).Zip(numbered))
        {
            if (numbered.FirstOrDefault(member => IsFor(parameter, member.Name)) is { } meant && meant != given)
            {
                faults.Add(
                    $"{NameOf(type)}.{meant.Name} would get the value of {NameOf(type)}.{given.Name}. Put the constructor parameters in "
                    + "the order of their [Key] numbers.");
                return;
            }
        }
    }

    /// <summary>The fields and properties of a type, also the private ones of its bases.</summary>
    private static IEnumerable<MemberInfo> MembersOf(Type type)
    {
        var members = type.GetMembers(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic).ToList();
        for (var owner = type.BaseType; owner is not null && !IsOfFramework(owner); owner = owner.BaseType)
        {
            members.AddRange(owner.GetMembers(BindingFlags.Instance | BindingFlags.NonPublic | BindingFlags.DeclaredOnly)
                .Where(member => members.All(known => known.Name != member.Name)).ToArray());
        }

        return members.Where(member => member is PropertyInfo or FieldInfo);
    }

    /// <summary>Whether all of its data is hidden, and unknown to JSON as well: that has a converter for it from the program.</summary>
    private static bool IsOpaque(Type type, MemberInfo[] members) =>
        !type.IsAbstract && !type.IsAssignableTo(typeof(System.Collections.IEnumerable))
        && members.OfType<FieldInfo>().Any(field => !field.Name.EndsWith("k__BackingField", StringComparison.Ordinal))
        && !members.Any(member => (IsPublic(member) && IsRead(type, member))
            || member.IsDefined(typeof(JsonIncludeAttribute)) || member.IsDefined(typeof(JsonIgnoreAttribute)));

    private static bool IsPublic(MemberInfo member) => member is FieldInfo { IsPublic: true } or PropertyInfo { GetMethod.IsPublic: true };

    /// <summary>Whether MessagePack can set a public member.</summary>
    private static bool IsRead(Type type, MemberInfo member) =>
        member is not PropertyInfo { SetMethod: not { IsPublic: true } } || ParametersOf(type, member.Name).Length > 0;

    /// <summary>
    /// Whether the type or member has a custom converter for JSON, and none for MessagePack. The framework's converters are for enums,
    /// which survive.
    /// </summary>
    private static bool HasLostConverter(MemberInfo member) =>
        member.GetCustomAttribute<JsonConverterAttribute>(inherit: false) is { } own
        && !(own.ConverterType is { } converter && IsOfFramework(converter))
        && !member.IsDefined(typeof(MessagePackFormatterAttribute));

    /// <summary>Without [MessagePackObject], MessagePack ignores [Key].</summary>
    private static bool HasKey(Type type, MemberInfo member) =>
        member.IsDefined(typeof(KeyAttribute)) && type.GetCustomAttribute<MessagePackObjectAttribute>() is { KeyAsPropertyName: false };

    /// <summary>Whether the property has a field of its own, and isn't computed from others.</summary>
    private static bool IsStored(PropertyInfo property) => property.DeclaringType!.GetField(
        $"<{property.Name}>k__BackingField", BindingFlags.NonPublic | BindingFlags.Instance) is not null;

    private static ParameterInfo[] ParametersOf(Type type, string name) => [.. type.GetConstructors()
        .SelectMany(constructor => constructor.GetParameters())
        .Where(parameter => IsFor(parameter, name))];

    private static bool IsFor(ParameterInfo parameter, string member) => string.Equals(parameter.Name, member, StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether the parameter has a default other than that of its type, which is null here for references and structs.</summary>
    private static bool HasOwnDefault(ParameterInfo parameter) =>
        parameter is { HasDefaultValue: true, DefaultValue: { } value, ParameterType: var type }
        && !(type.IsValueType && value.Equals(Activator.CreateInstance(type)));

    private static bool IsOfFramework(Type type) =>
        type.Assembly == typeof(object).Assembly || type.Assembly.GetName().Name!.StartsWith("System.", StringComparison.Ordinal);

    private static string NameOf(Type type) => type.Name.Split('`')[0];
}
