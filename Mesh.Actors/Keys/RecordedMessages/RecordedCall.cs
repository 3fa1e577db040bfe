using System.Collections.Frozen;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Mesh.TypedServices;
using Mesh.Workflows;

namespace Mesh.Keys;

/// <summary>A method call that is recorded now and made later.</summary>
/// <param name="Method">The method's name in the contract.</param>
/// <param name="Arguments">A JSON object in UTF-8, even for contracts that have another format.</param>
internal sealed record RecordedCall(string Method, byte[] Arguments)
{
    /// <summary>The contract's method and its arguments by position, for authorization.</summary>
    public (ContractMethod Method, object?[] Arguments) Source { get; init; }

    /// <summary>Whether the method belongs to the contract of a workflow.</summary>
    public bool IsForWorkflow { get; init; }

    /// <summary>Records the one call that a lambda makes, such as <c>account => account.Deposit(100)</c>.</summary>
    /// <param name="call">The lambda.</param>
    /// <param name="maxBytes">The maximum size of the arguments.</param>
    /// <param name="json">JSON options for the arguments; null for the default.</param>
    /// <exception cref="ArgumentException">The lambda makes no call, several calls, or a call that cannot be deferred.</exception>
    public static RecordedCall Record<T>(Func<T, ValueTask> call, int maxBytes, JsonSerializerOptions? json = null)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(call);
        var recorder = Cache<T>.Prototypes.GetValue(json ?? ContractJson.Options, CallRecorder.CreatePrototype<T>).Copy();
        var task = call((T)(object)recorder);
        if (task.IsCompleted)
        {
            task.GetAwaiter().GetResult(); // rethrows the lambda's exception
        }

        var recorded = recorder.End(task.IsCompleted);
        return recorded.Arguments.Length <= maxBytes
            ? recorded
            : throw new ArgumentException(
                $"The arguments of {recorded.Method} have {recorded.Arguments.Length} bytes as JSON; the maximum is {maxBytes}. "
                + "Raise mesh.requests.max-payload, or store the data elsewhere and pass its id.",
                nameof(call));
    }

    /// <summary>Refuses arguments that the receiver would refuse on delivery, where no sender could learn of it.</summary>
    /// <exception cref="MeshException">The refusal that the same call would get.</exception>
    public void ThrowIfReceiverRefuses()
    {
        if (IsForWorkflow)
        {
            WorkflowArguments.ThrowIfInvalid(Source.Method, Source.Arguments);
        }
    }

    public StoredCall ToCall() => new(Method, Arguments);

    private static class Cache<T>
        where T : class
    {
        public static readonly ConditionalWeakTable<JsonSerializerOptions, CallRecorder> Prototypes = [];
    }
}

/// <summary>The proxy that a lambda gets as its service: it records the call, and returns at once.</summary>
[SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives from it when it runs.")]
internal class CallRecorder : DispatchProxy
{
    private ServiceContract _contract = null!; // these three are set in the prototype
    private FrozenDictionary<MethodInfo, (ContractMethod Method, object Returned)> _methods = null!;
    private bool _isWorkflow;
    private RecordedCall? _recorded;
    private bool _hasEnded;

    /// <summary>Creates the prototype for <see cref="Copy"/>.</summary>
    public static CallRecorder CreatePrototype<T>(JsonSerializerOptions json)
        where T : class
    {
        var recorder = (CallRecorder)(object)Create<T, CallRecorder>();
        recorder._contract = ServiceContract.Of(typeof(T), json).Contract!;
        recorder._isWorkflow = WorkflowArguments.IsWorkflow(typeof(T));
        recorder._methods = recorder._contract.Methods.Where(method => !method.IsStream)
            .ToFrozenDictionary(method => method.Info, method => (method, CreateCompletedTask(method.Info.ReturnType)));
        return recorder;
    }

    /// <summary>Returns a recorder for one lambda.</summary>
    public CallRecorder Copy() => (CallRecorder)MemberwiseClone();

    /// <summary>Returns the call, after the lambda has returned.</summary>
    /// <param name="isCompleted">Whether the lambda has completed synchronously.</param>
    public RecordedCall End(bool isCompleted)
    {
        _hasEnded = true;
        return !isCompleted ? throw CreateException("the lambda awaits something other than the call", "Await the value before the lambda")
            : _recorded ?? throw CreateException("the lambda makes no call", "Call exactly one method of the contract");
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        if (!_methods.TryGetValue(targetMethod!, out var called))
        {
            throw CreateException($"{targetMethod!.Name} returns a stream", "Call a method that is not [ReadOnly]");
        }

        var method = called.Method;
        if (method.IsReadOnly)
        {
            throw CreateException(
                $"{method.Info.Name} is [ReadOnly], so the call would have no effect", "Call a method that is not [ReadOnly]");
        }

        if (_recorded is { } first || _hasEnded)
        {
            throw CreateException(
                $"the lambda calls {method.Name} after {_recorded?.Method ?? "it has returned"}", "Make one call in each lambda");
        }

        if (method.Parameters.FirstOrDefault(parameter => !parameter.AllowsNull && args![parameter.Position] is null) is { } missing)
        {
            throw CreateException($"{missing.Name} of {method.Info.Name} is null", $"Pass a value of type {TypeNames.Of(missing.Type)}");
        }

        _recorded = new(method.Name, method.Arguments.Write(default, args!)) { Source = (method, args!), IsForWorkflow = _isWorkflow };
        return called.Returned;
    }

    private ArgumentException CreateException(string problem, string remedy) => new(
        $"Invalid message, reminder or timer for {TypeNames.Of(_contract.Type)}: {problem}. {remedy}.");

    /// <summary>Returns a completed task of the given type. Its result, if any, is the default value.</summary>
    private static object CreateCompletedTask(Type task)
    {
        if (task == typeof(Task))
        {
            return Task.CompletedTask;
        }

        return task.IsValueType
            ? Activator.CreateInstance(task)!
            : typeof(Task).GetMethod(nameof(Task.FromResult))!.MakeGenericMethod(task.GenericTypeArguments).Invoke(null, [null])!;
    }
}
