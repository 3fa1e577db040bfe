using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>Generates the class that implements a workflow's contract, so that the workflow is an ordinary typed service.</summary>
internal static class WorkflowServiceTypes
{
    private static readonly ConcurrentDictionary<WorkflowShape, Lazy<Type>> Known = new();

    /// <summary>Reads the service of a workflow, with Mesh's own methods. The class is null if there are errors.</summary>
    public static (ServiceClass? Class, ImmutableArray<string> Errors) Read(WorkflowShape shape, JsonSerializerOptions json)
    {
        if (ServiceContract.Of(shape.Contract, json) is { Contract: null, Faults: var invalid })
        {
            return (null, invalid);
        }

        var type = Known.GetOrAdd(shape, static shape => new(() => Create(shape))).Value;
        var (service, errors) = ServiceClass.Read(WorkflowCommit.Features, shape.Contract, type, json);
        var system = ServiceContract.Of(typeof(IWorkflowSystem), json);
        var bodies = ImmutableDictionary<string, MethodInfo>.Empty.Add("start", shape.FindRunMethod());
        return service is null || system.Contract is null
            ? (null, [.. errors, .. system.Faults])
            : (service with
            {
                Contract = service.Contract.WithSystemMethods(system.Contract),
                MethodBodies = bodies,
                ActsOnlyThroughMesh = true, // the method is deterministic, and steps start after the commit
            }, []);
    }

    /// <summary>The class gets the name and the attributes of the workflow's class, for <c>pbm</c> and for filters.</summary>
    private static Type Create(WorkflowShape shape)
    {
        var parent = typeof(WorkflowService<,,>).MakeGenericType(shape.Contract, shape.Input, shape.Result);
        var assembly = AssemblyBuilder.DefineDynamicAssembly(new($"Mesh.Workflows.Generated{Guid.NewGuid():N}"), AssemblyBuilderAccess.Run);
        Type[] used = [parent, .. shape.Contract.GetInterfaces(), .. shape.Signals.Select(signal => WorkflowShape.GetValueParameter(signal).ParameterType)];
        foreach (var name in used.SelectMany(FindParts).Select(type => type.Assembly.GetName().Name).Distinct())
        {
            assembly.SetCustomAttribute(new(typeof(IgnoresAccessChecksToAttribute).GetConstructors()[0], [name]));
        }

        var type = assembly.DefineDynamicModule("Generated").DefineType(
            $"{shape.Class.Namespace}.{shape.Class.Name.Split('`')[0]}".TrimStart('.'), TypeAttributes.Public | TypeAttributes.Sealed, parent, [shape.Contract]);
        for (var source = shape.Class; source is not null && source != typeof(object); source = source.BaseType)
        {
            CopyAttributes(source.GetCustomAttributesData(), type.SetCustomAttribute);
        }

        DefineConstructor(type, parent.GetConstructors()[0]);
        foreach (var signal in shape.Signals)
        {
            DefineSignal(type, parent, signal);
        }

        return type.CreateType();
    }

    private static IEnumerable<Type> FindParts(Type type) =>
        type.GenericTypeArguments.Concat(type.HasElementType ? [type.GetElementType()!] : []).SelectMany(FindParts).Prepend(type);

    private static void DefineConstructor(TypeBuilder type, ConstructorInfo inherited)
    {
        var parameters = inherited.GetParameters();
        var constructor = type.DefineConstructor(MethodAttributes.Public, CallingConventions.Standard, [.. parameters.Select(parameter => parameter.ParameterType)]);
        var code = constructor.GetILGenerator();
        code.Emit(OpCodes.Ldarg_0);
        foreach (var parameter in parameters)
        {
            CopyAttributes(parameter.GetCustomAttributesData(), constructor.DefineParameter(parameter.Position + 1, default, parameter.Name).SetCustomAttribute);
            code.Emit(OpCodes.Ldarg, (short)(parameter.Position + 1));
        }

        code.Emit(OpCodes.Call, inherited);
        code.Emit(OpCodes.Ret);
    }

    private static void DefineSignal(TypeBuilder type, Type parent, MethodInfo signal)
    {
        const MethodAttributes Implementation = MethodAttributes.Private | MethodAttributes.Virtual | MethodAttributes.NewSlot | MethodAttributes.Final;
        var value = WorkflowShape.GetValueParameter(signal);
        var body = signal.ReturnType == typeof(Task) ? nameof(WorkflowService<,,>.SignalAsTask) : nameof(WorkflowService<,,>.SignalAsync);
        var method = type.DefineMethod(signal.Name, Implementation, signal.ReturnType, [.. signal.GetParameters().Select(parameter => parameter.ParameterType)]);
        var code = method.GetILGenerator();
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Ldarg, (short)(value.Position + 1));
        code.Emit(OpCodes.Call, parent.GetMethod(body)!.MakeGenericMethod(value.ParameterType));
        code.Emit(OpCodes.Ret);
        type.DefineMethodOverride(method, signal);
    }

    private static void CopyAttributes(IEnumerable<CustomAttributeData> attributes, Action<CustomAttributeBuilder> add)
    {
        foreach (var attribute in attributes.Where(attribute => attribute.AttributeType.Namespace != typeof(NullableAttribute).Namespace))
        {
            var named = attribute.NamedArguments.ToLookup(argument => argument.IsField);
            add(new(
                attribute.Constructor,
                [.. attribute.ConstructorArguments.Select(GetValue)],
                [.. named[false].Select(argument => (PropertyInfo)argument.MemberInfo)],
                [.. named[false].Select(argument => GetValue(argument.TypedValue))],
                [.. named[true].Select(argument => (FieldInfo)argument.MemberInfo)],
                [.. named[true].Select(argument => GetValue(argument.TypedValue))]));
        }
    }

    private static object? GetValue(CustomAttributeTypedArgument argument)
    {
        if (argument.Value is not IReadOnlyList<CustomAttributeTypedArgument> elements)
        {
            return argument is { ArgumentType.IsEnum: true, Value: { } number } ? Enum.ToObject(argument.ArgumentType, number) : argument.Value;
        }

        var array = Array.CreateInstanceFromArrayType(argument.ArgumentType, elements.Count);
        for (var index = 0; index < elements.Count; index++)
        {
            array.SetValue(GetValue(elements[index]), index);
        }

        return array;
    }
}
