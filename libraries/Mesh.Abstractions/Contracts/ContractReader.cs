using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json;
using Mesh.Contracts;

namespace Mesh.TypedServices;

/// <summary>Reads the contract of a service from its interface, and finds everything that would fail or lose data later.</summary>
internal sealed class ContractReader
{
    private const int MaxNameLength = 100;
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private readonly Type _type;
    private readonly List<string> _faults = [];
    private readonly JsonSerializerOptions _json;
    private readonly JsonTypeCheck _types;
    private readonly NullabilityInfoContext _nullability = new();
    private readonly MeshFormatAttribute[] _formats;

    private ContractReader(Type type, JsonSerializerOptions json)
    {
        (_type, _json, _types) = (type, json, new(json, type.Assembly));
        _formats = [.. type.GetCustomAttributes<MeshFormatAttribute>(inherit: false)];
    }

    private MeshFormatAttribute? Format => _formats.FirstOrDefault();

    public static ContractReading Read(Type type, JsonSerializerOptions json) => new ContractReader(type, json).Read();

    private ContractReading Read()
    {
        var attribute = _type.GetCustomAttribute<MeshServiceAttribute>(inherit: false);
        if (attribute is null || !_type.IsInterface || _type.ContainsGenericParameters)
        {
            return new(null, [$"{NameOf(_type)} is not a service contract. A contract must be an interface with [MeshService(\"name\")]."]);
        }

        if (!NameSyntax.IsValid(attribute.Name))
        {
            Fault(
                NameOf(_type),
                $"the service name \"{attribute.Name}\" is invalid. It must be 1 to 63 lowercase letters, digits and hyphens, starting "
                + "with a letter.");
        }

        if (Format is { } one && !NameSyntax.IsValid(one.Name))
        {
            Fault(
                NameOf(_type),
                $"the format name \"{one.Name}\" is invalid. It must be 1 to 63 lowercase letters, digits and hyphens, starting with a "
                + "letter.");
        }

        if (_formats.Length > 1)
        {
            Fault(
                NameOf(_type),
                $"the contract has {_formats.Length} formats: {string.Join(" and ", _formats.Select(format => format.Name))}. Keep only "
                + "one format attribute.");
        }

        var methods = new[] { _type }.Concat(_type.GetInterfaces())
            .SelectMany(part => part.GetMembers(Declared))
            .Select(ReadMember)
            .OfType<ContractMethod>()
            .OrderBy(method => method.Name, StringComparer.Ordinal)
            .ToImmutableArray();
        if (methods.IsEmpty && _faults.Count == 0)
        {
            Fault(NameOf(_type), "the contract has no methods. Add at least one method.");
        }

        CheckNames(methods);
        return _faults.Count == 0 ? new(new(attribute.Name, _type, methods, _json), []) : new(null, [.. _faults]);
    }

    private ContractMethod? ReadMember(MemberInfo member)
    {
        switch (member)
        {
            case PropertyInfo or EventInfo:
                Fault(
                    PathOf(member), $"a contract cannot have {(member is EventInfo ? "an event" : "a property")}. Use a method instead.");
                return null;
            case MethodInfo { IsStatic: true, IsAbstract: true }:
                Fault(PathOf(member), "a contract cannot have a static abstract method. Use an instance method instead.");
                return null;
            case MethodInfo { IsStatic: false, IsSpecialName: false } method:
                return ReadMethod(method);
            default:
                return null; // constants, static helpers, and the accessors of a property
        }
    }

    private ContractMethod? ReadMethod(MethodInfo method)
    {
        var (path, before) = (PathOf(method), _faults.Count);
        if (method.IsGenericMethodDefinition)
        {
            Fault(path, "a contract cannot have a generic method. Use concrete types instead.");
            return null;
        }

        var result = ReadResult(method, path);
        var parameters = ImmutableArray.CreateBuilder<ContractParameter>();
        var cancellation = -1;
        foreach (var parameter in method.GetParameters())
        {
            if (parameter.ParameterType != typeof(CancellationToken))
            {
                if (ReadParameter(parameter, path) is { } read)
                {
                    parameters.Add(read);
                }
            }
            else if (cancellation >= 0)
            {
                Fault(path, "the method has two cancellation tokens. Keep only one.");
            }
            else
            {
                cancellation = parameter.Position;
            }
        }

        foreach (var twice in parameters.GroupBy(one => one.Name, StringComparer.OrdinalIgnoreCase).Where(same => same.Count() > 1))
        {
            Fault(path, "the method has parameters whose names differ only in case: "
                + $"{string.Join(" and ", twice.Select(one => one.Name))}. Rename one of them.");
        }

        var names = NamesOf(method, path);
        var attributes = new MemberInfo[] { _type, method.DeclaringType!, method }
            .Distinct()
            .SelectMany(member => member.GetCustomAttributes(inherit: false))
            .ToImmutableArray();
        var on = _faults.Count > before ? null : EventMethod.Read(method, _json, why => Fault(path, why));
        return _faults.Count > before
            ? null
            : new(names[0], names, method, method.IsDefined(typeof(ReadOnlyAttribute)), parameters.ToImmutable(), cancellation, result)
            {
                Json = _json,
                Format = Format,
                On = on,
                Attributes = attributes,
                IsInternal = on is not null
                    || attributes.OfType<MeshInternalAttribute>().Any()
                    || parameters.Any(parameter => JsonTypeCheck.HasInternalValues(parameter.Type, _json))
                    || attributes.OfType<IInternalUnless>().Any(
                        hidden => hidden.Permission is { } permission && !attributes.Any(permission.IsInstanceOfType)),
            };
    }

    /// <summary>Returns the type of the result; null if there is none, or a fault.</summary>
    private Type? ReadResult(MethodInfo method, string path)
    {
        var type = method.ReturnType;
        if (type == typeof(Task) || type == typeof(ValueTask))
        {
            return null;
        }

        var definition = type.IsGenericType ? type.GetGenericTypeDefinition() : null;
        var isStream = ContractMethod.IsStreamType(type);
        if (!isStream && definition != typeof(Task<>) && definition != typeof(ValueTask<>))
        {
            Fault(path, $"the method returns {NameOf(type)}. It must return Task, Task<T>, ValueTask, ValueTask<T> or "
                + "IAsyncEnumerable<T>.");
            return null;
        }

        if (isStream && !method.IsDefined(typeof(ReadOnlyAttribute)))
        {
            Fault(path, "a method that returns a stream must have [ReadOnly]. Otherwise the stream would block all other calls to its "
                + "key.");
        }

        var result = type.GenericTypeArguments[0];
        CheckType(result, path, "the result");
        return result;
    }

    private ContractParameter? ReadParameter(ParameterInfo parameter, string path)
    {
        var (type, what) = (parameter.ParameterType, $"the parameter {parameter.Name}");
        if (type.IsByRef || type.IsPointer || type.IsByRefLike)
        {
            Fault(path, type.IsByRef
                ? $"{what} is passed by reference (ref, in or out), which a remote call does not support. Pass it by value."
                : $"{what} has the type {NameOf(type)}, which cannot be sent to another process. Use an array or a list.");
            return null;
        }

        if (!CheckType(type, path, what))
        {
            return null;
        }

        var isNullable = JsonMembers.WithoutNull(type) is not null
            || (!type.IsValueType && _nullability.Create(parameter).WriteState != NullabilityState.NotNull);
        return new(
            parameter.Name!,
            type,
            parameter.Position,
            IsRequired: !parameter.HasDefaultValue && !isNullable,
            isNullable,
            DefaultOf(parameter),
            _json.GetTypeInfo(type))
        {
            Formatted = Format is null ? null : FormattedValue.Of(type, Format),
        };
    }

    /// <summary>The value that the compiler would pass.</summary>
    private static object? DefaultOf(ParameterInfo parameter)
    {
        var type = Nullable.GetUnderlyingType(parameter.ParameterType) ?? parameter.ParameterType;
        return parameter switch
        {
            { HasDefaultValue: true, DefaultValue: { } value } => type.IsEnum ? Enum.ToObject(type, value) : value,
            { ParameterType.IsValueType: true } => Activator.CreateInstance(parameter.ParameterType), // null for a nullable one
            _ => null,
        };
    }

    private bool CheckType(Type type, string path, string what)
    {
        var faults = _types.FaultsOf(type, what).ToArray();
        if (faults.Length == 0 && Format is not null)
        {
            faults = [.. Format.FaultsOf(type, what)];
        }

        foreach (var fault in faults)
        {
            Fault(path, fault);
        }

        return faults.Length == 0;
    }

    private ImmutableArray<string> NamesOf(MethodInfo method, string path)
    {
        if (method.GetCustomAttribute<MeshMethodAttribute>() is not { } named)
        {
            var name = method.Name.Length > "Async".Length && method.Name.EndsWith("Async", StringComparison.Ordinal)
                ? method.Name[..^"Async".Length]
                : method.Name;
            return [JsonNamingPolicy.CamelCase.ConvertName(name)];
        }

        ImmutableArray<string> names = [named.Name, .. named.OtherNames];
        foreach (var name in names.Where(name => !IsMethodName(name)))
        {
            Fault(path, $"the method name \"{name}\" is invalid. It must be 1 to {MaxNameLength} letters, digits, hyphens and "
                + "underscores.");
        }

        return names;
    }

    private static bool IsMethodName(string name) =>
        name.Length is > 0 and <= MaxNameLength && name.All(one => char.IsAsciiLetterOrDigit(one) || one is '-' or '_');

    private void CheckNames(ImmutableArray<ContractMethod> methods)
    {
        var taken = methods
            .SelectMany(method => method.Names.Select(name => (name, method)))
            .GroupBy(one => one.name, one => one.method, StringComparer.OrdinalIgnoreCase)
            .Where(same => same.Count() > 1);
        foreach (var same in taken)
        {
            var all = string.Join(" and ", same.Select(method => $"{PathOf(method.Info)}({Parameters(method.Info)})"));
            Fault(all, $"these methods have the same name, \"{same.Key}\". Rename one of them with [MeshMethod(\"name\")].");
        }

        foreach (var same in methods.GroupBy(method => method.On?.Topic.Name).Where(same => same.Key is not null && same.Count() > 1))
        {
            var all = string.Join(" and ", same.Select(method => PathOf(method.Info)));
            Fault(all, $"these methods handle the same topic, '{same.Key}'. Keep [On] on only one of them.");
        }
    }

    private static string Parameters(MethodInfo method) =>
        string.Join(", ", method.GetParameters().Select(parameter => NameOf(parameter.ParameterType)));

    private void Fault(string path, string why) => _faults.Add($"{path}: {why}");

    private string PathOf(MemberInfo member) =>
        member.DeclaringType == _type
            ? $"{NameOf(_type)}.{member.Name}"
            : $"{NameOf(_type)}.{member.Name} (inherited from {NameOf(member.DeclaringType!)})";

    private static string NameOf(Type type) => TypeNames.Of(type);
}
