using System.Collections.Frozen;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Mesh.TypedServices;

namespace Mesh.Capabilities;

/// <summary>A call that is made later.</summary>
/// <param name="Method">The name that the service knows the method by.</param>
/// <param name="Arguments">A JSON object in UTF-8, also for contracts that have another format.</param>
internal sealed record RecordedCall(string Method, byte[] Arguments)
{
    /// <summary>The contract's method and its arguments by position, for authorization.</summary>
    public (ContractMethod Method, object?[] Arguments) Source { get; init; }

    /// <summary>Records the one call that a lambda makes, such as <c>account => account.Deposit(100)</c>.</summary>
    /// <param name="call">The lambda.</param>
    /// <param name="maxBytes">The most bytes that the arguments may have.</param>
    /// <param name="json">JSON options for them; null for the default.</param>
    /// <exception cref="ArgumentException">It makes none, or several, or one that can't be made later.</exception>
    public static RecordedCall Of<T>(Func<T, ValueTask> call, int maxBytes, JsonSerializerOptions? json = null)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(call);
        var recorder = Known<T>.Prototypes.GetValue(json ?? ContractJson.Options, CallRecorder.PrototypeOf<T>).Copy();
        var end = call((T)(object)recorder);
        if (end.IsCompleted)
        {
            end.GetAwaiter().GetResult(); // throws what the lambda has thrown
        }

        var recorded = recorder.End(end.IsCompleted);
        return recorded.Arguments.Length <= maxBytes
            ? recorded
            : throw new ArgumentException(
                $"The arguments of {recorded.Method} have {recorded.Arguments.Length} bytes as JSON; the maximum is {maxBytes}. "
                + "Raise mesh.requests.max-payload, or store the data elsewhere and pass its id.",
                nameof(call));
    }

    private static class Known<T>
        where T : class
    {
        public static readonly ConditionalWeakTable<JsonSerializerOptions, CallRecorder> Prototypes = [];
    }
}

/// <summary>The proxy that a lambda gets as its service: it records the call, and returns at once.</summary>
[SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives from it when it runs.")]
internal class CallRecorder : DispatchProxy
{
    private ServiceContract _contract = null!; // these two are set in the prototype
    private FrozenDictionary<MethodInfo, (ContractMethod Method, object Returned)> _methods = null!;
    private RecordedCall? _recorded;
    private bool _hasEnded;

    /// <summary>Creates the prototype for <see cref="Copy"/>.</summary>
    public static CallRecorder PrototypeOf<T>(JsonSerializerOptions json)
        where T : class
    {
        var recorder = (CallRecorder)(object)Create<T, CallRecorder>();
        recorder._contract = ServiceContract.Of(typeof(T), json).Contract!;
        recorder._methods = recorder._contract.Methods.Where(method => !method.IsStream)
            .ToFrozenDictionary(method => method.Info, method => (method, CompletedOf(method.Info.ReturnType)));
        return recorder;
    }

    /// <summary>Returns a recorder for one lambda.</summary>
    public CallRecorder Copy() => (CallRecorder)MemberwiseClone();

    /// <summary>Returns the call, after the lambda has returned.</summary>
    /// <param name="isCompleted">Whether the lambda waits for nothing.</param>
    public RecordedCall End(bool isCompleted)
    {
        _hasEnded = true;
        return !isCompleted ? throw Fault("the lambda awaits something other than the call", "Await the value before the lambda")
            : _recorded ?? throw Fault("the lambda makes no call", "Call exactly one method of the contract");
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        if (!_methods.TryGetValue(targetMethod!, out var called))
        {
            throw Fault($"{targetMethod!.Name} returns a stream", "Call a method that is not [ReadOnly]");
        }

        var method = called.Method;
        if (method.IsReadOnly)
        {
            throw Fault($"{method.Info.Name} is [ReadOnly], so the call would have no effect", "Call a method that is not [ReadOnly]");
        }

        if (_recorded is { } first || _hasEnded)
        {
            throw Fault($"the lambda calls {method.Name} after {_recorded?.Method ?? "it has returned"}", "Make one call in each lambda");
        }

        if (method.Parameters.FirstOrDefault(parameter => !parameter.AllowsNull && args![parameter.Position] is null) is { } missing)
        {
            throw Fault($"{missing.Name} of {method.Info.Name} is null", $"Pass a value of type {TypeNames.Of(missing.Type)}");
        }

        _recorded = new(method.Name, method.Arguments.Write(default, args!)) { Source = (method, args!) };
        return called.Returned;
    }

    private ArgumentException Fault(string what, string wanted) => new(
        $"Invalid message, reminder or timer for {TypeNames.Of(_contract.Type)}: {what}. {wanted}.");

    /// <summary>Returns a task of the type that has ended, with the default result if it has one.</summary>
    private static object CompletedOf(Type task)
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
