using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Mesh.Keys;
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
        if (service is null || system.Contract is null)
        {
            return (null, [.. errors, .. system.Faults]);
        }

        // All attributes of RunAsync apply to the methods that can start a run. The other standard methods get only its restrictions, so
        // that [AllowAnonymous] opens nothing but the start.
        var (methods, run) = (service.Contract.Methods, shape.FindRunMethod());
        var ofRun = run.GetCustomAttributes(inherit: true);
        var standard = methods.Where(method => !shape.Signals.Any(signal => signal.Info == method.Info));
        var requests = shape.Signals.Where(signal => signal.Result is not null).Select(signal => signal.Info).ToHashSet();
        return (
            service with
            {
                Contract = service.Contract.WithSystemMethods(system.Contract),
                MethodBodies = methods.Where(method => StartsRun(method, shape)).ToImmutableDictionary(method => method.Name, _ => run),
                Restrictions = AttributePolicy.IsRequired(ofRun) ? [.. ofRun.Where(AttributePolicy.Restricts)] : [],
                RestrictedMethods = [.. standard.Where(method => !StartsRun(method, shape)).Select(method => method.Name)],
                RelayedMethods = [.. methods.Where(method => requests.Contains(method.Info)).Select(method => method.Name)],
                ActsOnlyThroughMesh = true, // the method is deterministic, and steps start after the commit
            },
            []);
    }

    private static bool StartsRun(ContractMethod method, WorkflowShape shape) => method.Info.IsDefined(typeof(StartsInstanceAttribute))
        || (method.Name is "start" or "startWith" or "retry" && !shape.Signals.Any(signal => signal.Info == method.Info));

    /// <summary>The class gets the name and the attributes of the workflow's class, for <c>pbm</c> and for filters.</summary>
    private static Type Create(WorkflowShape shape)
    {
        var parent = (shape.View is null ? typeof(WorkflowService<,,,>) : typeof(WorkflowServiceWithView<,,,>))
            .MakeGenericType(shape.Contract, shape.Input, shape.Result, shape.View ?? typeof(WorkflowState));
        var assembly = AssemblyBuilder.DefineDynamicAssembly(new($"Mesh.Workflows.Generated{Guid.NewGuid():N}"), AssemblyBuilderAccess.Run);
        var signalTypes = shape.Signals.SelectMany(signal => new[] { signal.Value, signal.Info.ReturnType });
        Type[] used = [parent, .. shape.Contract.GetInterfaces(), .. signalTypes];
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
            DefineSignal(type, parent, shape.Input, signal);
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

    private static void DefineSignal(TypeBuilder type, Type parent, Type input, SignalMethod signal)
    {
        const MethodAttributes Implementation = MethodAttributes.Private | MethodAttributes.Virtual | MethodAttributes.NewSlot | MethodAttributes.Final;
        var (info, isTask) = (signal.Info, signal.Info.ReturnType.IsAssignableTo(typeof(Task)));
        var body = signal.Result is { } result
            ? parent.GetMethod(isTask ? nameof(WorkflowService<,,,>.AskAsTask) : nameof(WorkflowService<,,,>.AskAsync))!
                .MakeGenericMethod(signal.Value, result)
            : parent.GetMethod(isTask ? nameof(WorkflowService<,,,>.SignalAsTask) : nameof(WorkflowService<,,,>.SignalAsync))!
                .MakeGenericMethod(signal.Value);
        var method = type.DefineMethod(
            info.Name, Implementation, info.ReturnType, [.. info.GetParameters().Select(parameter => parameter.ParameterType)]);
        var code = method.GetILGenerator();
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Ldarg, (short)(signal.Parameters[^1].Position + 1));
        code.Emit(signal.Start is null ? OpCodes.Ldc_I4_0 : OpCodes.Ldc_I4_1);
        if (signal.Start is null)
        {
            code.Emit(OpCodes.Ldloc, code.DeclareLocal(input)); // the default value
        }
        else
        {
            code.Emit(OpCodes.Ldarg, (short)(signal.Parameters[0].Position + 1));
        }

        code.Emit(OpCodes.Ldc_I4, (int)(signal.Start?.Restart ?? default));
        code.Emit(OpCodes.Call, body);
        code.Emit(OpCodes.Ret);
        type.DefineMethodOverride(method, info);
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
