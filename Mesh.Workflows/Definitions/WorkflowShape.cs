using System.Reflection;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>A workflow's contract and class, as reflection shows them.</summary>
/// <param name="Contract">The contract interface.</param>
/// <param name="Class">The class with the workflow's method.</param>
/// <param name="Input">The type of the input.</param>
/// <param name="Result">The type of the result.</param>
internal sealed record WorkflowShape(Type Contract, Type Class, Type Input, Type Result)
{
    /// <summary>The methods that the contract adds to those of <see cref="IWorkflow{TInput, TResult}"/>.</summary>
    public IEnumerable<MethodInfo> Signals => Contract.GetInterfaces().Prepend(Contract)
        .Where(part => !IsWorkflowInterface(part))
        .SelectMany(part => part.GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly));

    public ConstructorInfo? Constructor => Class.GetConstructors() is [var only] && !Class.IsAbstract ? only : null;

    /// <summary>Reads a workflow. The shape is null if there are errors.</summary>
    public static (WorkflowShape? Shape, string[] Errors) Read(Type contract, Type type)
    {
        var name = TypeNames.Of(contract);
        if (!contract.IsInterface || contract.GetInterfaces().Where(IsWorkflowInterface).ToArray() is not [{ GenericTypeArguments: [var input, var result] }])
        {
            return (null, [$"{name} is not the contract of a workflow. It must be an interface that extends one IWorkflow<TInput, TResult>."]);
        }

        var shape = new WorkflowShape(contract, type, input, result);
        string[] errors = [.. shape.ValidateClass(), .. shape.ValidateSignals().Select(error => $"{name}.{error}")];
        return (errors.Length == 0 ? shape : null, errors);
    }

    /// <summary>Returns the class's implementation of <c>RunAsync</c>.</summary>
    public MethodInfo FindRunMethod()
    {
        var withoutResult = typeof(IWorkflowDefinition<>).MakeGenericType(Input);
        var hasNoResult = Result == typeof(NoResult) && Class.IsAssignableTo(withoutResult);
        var map = Class.GetInterfaceMap(hasNoResult ? withoutResult : typeof(IWorkflowDefinition<,>).MakeGenericType(Input, Result));
        return map.TargetMethods[Array.FindIndex(map.InterfaceMethods, method => method.Name == nameof(IWorkflowDefinition<>.RunAsync))];
    }

    /// <summary>Returns the parameter of a signal that has its value.</summary>
    public static ParameterInfo GetValueParameter(MethodInfo signal) => GetValueParameters(signal).Single();

    private static IEnumerable<ParameterInfo> GetValueParameters(MethodInfo signal) =>
        signal.GetParameters().Where(parameter => parameter.ParameterType != typeof(CancellationToken));

    private static bool IsWorkflowInterface(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IWorkflow<,>);

    private IEnumerable<string> ValidateClass()
    {
        var (name, definition) = (TypeNames.Of(Class), typeof(IWorkflowDefinition<,>).MakeGenericType(Input, Result));
        if (!Class.IsAssignableTo(definition))
        {
            var expected = Result == typeof(NoResult) ? typeof(IWorkflowDefinition<>).MakeGenericType(Input) : definition;
            yield return $"{name} does not match {TypeNames.Of(Contract)}. It must implement {TypeNames.Of(expected)}.";
        }

        if (Constructor is null)
        {
            yield return $"Cannot create {name}. A workflow must be a non-abstract class with one public constructor.";
        }

        foreach (var type in (Constructor?.GetParameters() ?? []).Select(parameter => parameter.ParameterType))
        {
            if (type == typeof(IWorkflowContext))
            {
                yield return $"{name} takes IWorkflowContext in its constructor. Use the parameter of RunAsync instead.";
            }
            else if (BuiltInFeatures.All.Provides(type) && type != typeof(MeshKey) && type != typeof(IMesh))
            {
                yield return $"{name} takes {TypeNames.Of(type)}, which a workflow cannot use. Keep data in local variables, and use the "
                    + "methods of IWorkflowContext to wait, to send and to publish.";
            }
        }
    }

    private IEnumerable<string> ValidateSignals()
    {
        var seen = new Dictionary<Type, string>();
        foreach (var signal in Signals)
        {
            if ((signal.ReturnType != typeof(ValueTask) && signal.ReturnType != typeof(Task)) || signal.IsDefined(typeof(ReadOnlyAttribute)))
            {
                yield return $"{signal.Name}: each method of a workflow's contract is a signal, which must return ValueTask or Task, and "
                    + "cannot be [ReadOnly]. To show progress, use GetStatusAsync, or send the data to a service.";
            }
            else if (signal.IsGenericMethod || GetValueParameters(signal).ToArray() is not [{ ParameterType: { IsValueType: false, IsByRef: false } type }])
            {
                yield return $"{signal.Name}: a signal must take one value of a class or record, because ReceiveAsync<T> selects it by that "
                    + "type. Declare a record for it, even an empty one.";
            }
            else if (!seen.TryAdd(type, signal.Name))
            {
                yield return $"{signal.Name}: {seen[type]} also takes {TypeNames.Of(type)}. Give each signal its own type, because "
                    + "ReceiveAsync<T> selects it by that type.";
            }
        }
    }
}
