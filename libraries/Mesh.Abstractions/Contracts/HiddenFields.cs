using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Emit;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Mesh.TypedServices;

/// <summary>Finds the non-public fields of a type that JSON would not bring back, because no property or parameter does.</summary>
internal static class HiddenFields
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly;

    /// <summary>Returns the name of each such field, or of the property that the compiler made it for.</summary>
    public static IEnumerable<string> LostOf(JsonTypeInfo json)
    {
        var written = json.Properties.Where(property => property.Get is not null).ToArray();
        var restored = written.Where(property => property.Set is not null || property.AssociatedParameter is not null)
            .Select(property => property.AttributeProvider).OfType<PropertyInfo>().ToArray();
        for (var owner = json.Type; owner is not null && !JsonMembers.IsOfFramework(owner); owner = owner.BaseType)
        {
            foreach (var field in owner.GetFields(Declared).Where(field => !field.IsPublic && !IsMarked(field)))
            {
                if (PropertyOf(field) is { } property)
                {
                    if (!IsMarked(property) && !written.Any(one => IsSame(one.AttributeProvider, property)))
                    {
                        yield return property.Name;
                    }
                }
                else if (owner.GetEvent(field.Name, Declared) is null
                    && !restored.Any(one => Uses(one.GetMethod, field) || Uses(one.SetMethod, field)))
                {
                    yield return NameOf(field);
                }
            }
        }
    }

    /// <summary>
    /// Whether an attribute explicitly includes or ignores a member. A conditional ignore doesn't count: the other values are not
    /// serialized either.
    /// </summary>
    public static bool IsMarked(MemberInfo member) => member.IsDefined(typeof(JsonIncludeAttribute)) || IsIgnored(member);

    /// <summary>Returns the name of a field or an auto-property that <c>[JsonIgnore]</c> keeps out of JSON; null if there is none.</summary>
    public static string? FindIgnored(Type type)
    {
        for (var owner = type; owner is not null && !JsonMembers.IsOfFramework(owner); owner = owner.BaseType)
        {
            var members = owner.GetFields(Declared).Select(field => PropertyOf(field) ?? (MemberInfo)field);
            if (members.FirstOrDefault(member => IsIgnored(member.IsDefined(typeof(JsonIgnoreAttribute)) ? member : type)) is { } ignored)
            {
                return ignored.Name;
            }
        }

        return null;
    }

    private static bool IsIgnored(MemberInfo member) => member.GetCustomAttribute<JsonIgnoreAttribute>() is
    { Condition: not (JsonIgnoreCondition.Never or JsonIgnoreCondition.WhenWritingDefault or JsonIgnoreCondition.WhenWritingNull) };

    /// <summary>The auto-property that a field backs; null for none.</summary>
    private static PropertyInfo? PropertyOf(FieldInfo field) =>
        field.Name.EndsWith(">k__BackingField", StringComparison.Ordinal)
            ? field.DeclaringType!.GetProperty(NameOf(field), Declared)
            : null;

    /// <summary>The name in the source: the compiler's own fields have it in angle brackets.</summary>
    private static string NameOf(FieldInfo field) =>
        field.Name.StartsWith('<') ? field.Name[1..field.Name.IndexOf('>', StringComparison.Ordinal)] : field.Name;

    private static bool IsSame(ICustomAttributeProvider? member, PropertyInfo property) =>
        member is PropertyInfo known && known.Name == property.Name;

    /// <summary>Whether an accessor reads or sets a field: then restoring the property restores the field.</summary>
    private static bool Uses(MethodInfo? accessor, FieldInfo field)
    {
        var code = accessor?.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (var at = 0; at + sizeof(int) < code.Length; at++)
        {
            if ((code[at] == OpCodes.Ldfld.Value || code[at] == OpCodes.Ldflda.Value || code[at] == OpCodes.Stfld.Value)
                && IsToken(accessor!, BinaryPrimitives.ReadInt32LittleEndian(code.AsSpan(at + 1)), field))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsToken(MethodInfo accessor, int token, FieldInfo field)
    {
        try
        {
            var used = accessor.Module.ResolveField(token, accessor.DeclaringType!.GenericTypeArguments, null);
            return used is not null && used.Module == field.Module && used.MetadataToken == field.MetadataToken;
        }
        catch (Exception fault) when (fault is ArgumentException or BadImageFormatException)
        {
            return false; // these bytes were no instruction
        }
    }
}
