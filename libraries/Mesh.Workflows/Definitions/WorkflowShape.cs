using System.Reflection;
using Mesh.Background;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>A workflow's contract and class, as reflection shows them.</summary>
/// <param name="Contract">The contract interface.</param>
/// <param name="Class">The class with the workflow's method.</param>
/// <param name="Input">The type of the input.</param>
/// <param name="Result">The type of the result.</param>
internal sealed record WorkflowShape(Type Contract, Type Class, Type Input, Type Result)
{
    private static readonly Type[] OwnInterfaces = [typeof(IWorkflow<,>), typeof(IWorkflowView<>), typeof(IWorkflowControl<>)];

    /// <summary>The methods that the contract adds to those of Mesh's interfaces.</summary>
    public IEnumerable<SignalMethod> Signals => Contract.GetInterfaces().Prepend(Contract)
        .Where(part => !OwnInterfaces.Any(own => Is(part, own)))
        .SelectMany(part => part.GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly))
        .Select(method => new SignalMethod(method));

    /// <summary>The type of the view; null if the contract has none.</summary>
    public Type? View { get; } = QueryView.FindType(Contract);

    /// <summary>Whether the contract extends <see cref="IWorkflowControl{TInput}"/>.</summary>
    public bool HasControl { get; } = Contract.GetInterfaces().Any(part => Is(part, typeof(IWorkflowControl<>)));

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
        string[] errors =
        [
            .. shape.ValidateClass(),
            .. shape.ValidateInterfaces().Select(error => $"{name} {error}"),
            .. shape.ValidateSignals().Select(error => $"{name}.{error}"),
        ];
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

    private static bool Is(Type type, Type definition) => type.IsGenericType && type.GetGenericTypeDefinition() == definition;

    private static bool IsWorkflowInterface(Type type) => Is(type, typeof(IWorkflow<,>));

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

    private IEnumerable<string> ValidateInterfaces()
    {
        var parts = Contract.GetInterfaces();
        if (parts.Count(part => Is(part, typeof(IWorkflowView<>))) > 1)
        {
            yield return "has several views. Extend IWorkflowView<TView> once, with one type that has all members.";
        }

        var controls = parts.Where(part => Is(part, typeof(IWorkflowControl<>))).ToArray();
        if (controls.Any(control => control.GenericTypeArguments[0] != Input))
        {
            yield return $"extends IWorkflowControl with another type than its input. Use IWorkflowControl<{TypeNames.Of(Input)}>.";
        }

        if (!HasControl && !Signals.Any(signal => signal.Restarts) && Contract.IsDefined(typeof(AllowHttpControlAttribute)))
        {
            yield return $"has [AllowHttpControl], which has no effect unless it extends IWorkflowControl<{TypeNames.Of(Input)}>, or has "
                + "a method that restarts the instance.";
        }
    }

    private IEnumerable<string> ValidateSignals()
    {
        var seen = new List<SignalMethod>();
        foreach (var signal in Signals)
        {
            if (ValidateSignal(signal) is { } error)
            {
                yield return $"{signal.Info.Name}: {error}";
                continue;
            }

            // A method that starts the instance may deliver the same signal as one that does not.
            if (seen.Find(other => other.Value == signal.Value && ((other.Start ?? signal.Start) is null || other.Result != signal.Result))
                is { } first)
            {
                yield return $"{signal.Info.Name}: {first.Info.Name} also takes {TypeNames.Of(signal.Value)}. "
                    + "Give each signal its own type, because ReceiveAsync<T> selects it by that type.";
            }

            if (signal.Restarts
                && seen.Find(other => other.Value == signal.Value && other.Restarts && other.DropsUnreceived != signal.DropsUnreceived)
                    is { } different)
            {
                yield return $"{signal.Info.Name}: {different.Info.Name} also takes {TypeNames.Of(signal.Value)}, but has another "
                    + "IfUnreceived. Give both methods the same setting.";
            }

            seen.Add(signal);
        }
    }

    private string? ValidateSignal(SignalMethod signal)
    {
        var returned = signal.Info.ReturnType;
        var isTask = returned == typeof(ValueTask) || returned == typeof(Task) || Is(returned, typeof(ValueTask<>))
            || Is(returned, typeof(Task<>));
        if (!isTask || signal.Info.IsDefined(typeof(ReadOnlyAttribute)))
        {
            return "each method of a workflow's contract is a signal or a request, which must return a ValueTask or a Task, and cannot be "
                + "[ReadOnly]. To show progress, extend IWorkflowView<TView>.";
        }

        if (signal.Start is not null && (signal.Parameters is not [var input, _] || input.ParameterType != Input))
        {
            return $"a method with [StartsInstance] must take the input, of the type {TypeNames.Of(Input)}, and then its own value.";
        }

        if (!signal.Restarts && signal.Info.IsDefined(typeof(AllowHttpControlAttribute)))
        {
            return "[AllowHttpControl] has no effect on a method that cannot restart the instance. Remove the attribute.";
        }

        if (signal is { Restarts: false, Start.IfUnreceived: UnreceivedSignalAction.StartNextRun })
        {
            return "IfUnreceived = StartNextRun has no effect on a method that cannot restart the instance. Also set Restart.";
        }

        if (signal is { Restarts: true, Start.IfUnreceived: UnreceivedSignalAction.Unspecified })
        {
            return "[StartsInstance] has Restart without IfUnreceived, which decides what happens to a call that a run does not receive. "
                + "Set IfUnreceived to StartNextRun if each call needs a run, or to Drop if such a call is only a repetition.";
        }

        var hasOneValue = signal.Parameters.Length == (signal.Start is null ? 1 : 2);
        return !signal.Info.IsGenericMethod && hasOneValue && signal.Value is { IsValueType: false, IsByRef: false }
            ? null
            : "a signal must take one value of a class or record, because ReceiveAsync<T> selects it by that type. Declare a record for "
                + "it, even an empty one.";
    }
}
