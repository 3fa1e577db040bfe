using System.Collections.Immutable;
using System.Reflection;
using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh;

/// <summary>A call, as an <see cref="IMeshFilter"/> sees it. Do not use the object after the filter has returned.</summary>
public abstract class MeshCall
{
    private readonly ContractMethod? _method;
    private readonly ImmutableArray<object> _attributes;
    private IServiceProvider? _services;
    private IAsyncDisposable? _scope;

    private protected MeshCall(ContractMethod? method, ImmutableArray<object> attributes, object?[] arguments) =>
        (_method, _attributes, ArgumentsByPosition) = (method, attributes, arguments);

    /// <summary>What has caused the call.</summary>
    public MeshCallKind Kind { get; private protected init; }

    /// <summary>The name of the service. For <see cref="MeshCallKind.Listen"/>, this is the name of the topic.</summary>
    public string Service { get; private protected init; } = "";

    /// <summary>
    /// The key that receives the call. For <see cref="MeshCallKind.Listen"/>, this is the topic key. For
    /// <see cref="MeshCallKind.Query"/>, it is the key prefix. It is empty for a call without a key.
    /// </summary>
    public string Key { get; private protected init; } = "";

    /// <summary>The name of the method, as it appears in URLs, or <c>listen</c> or <c>query</c> if no method runs.</summary>
    public string Method => _method?.Name ?? (Kind == MeshCallKind.Query ? "query" : "listen");

    /// <summary>The method of the contract, or null for a listener or a query.</summary>
    public MethodInfo? MethodInfo => _method?.Info;

    /// <summary>
    /// Whether the call comes directly from an HTTP caller.
    /// </summary>
    public bool IsExternal { get; private protected init; }

    /// <summary>
    /// Whether an operator has caused the call, with <c>pbm mesh call</c>, <c>pbm workflows start</c> or <c>pbm workflows signal</c>.
    /// Like a value of the request context, the mark also reaches nested calls, messages, reminders, events and a workflow's calls.
    /// </summary>
    public bool IsOperator { get; private protected init; } = OperatorContext.IsIn(AmbientContext.Current);

    /// <summary>
    /// Whether a workflow waits for this call, through <c>CallAsync</c> or as the start of a child. The kind of such a call is
    /// <see cref="MeshCallKind.Message"/>, but the workflow receives a refusal as any other caller does.
    /// </summary>
    public bool IsWorkflowCall { get; private protected init; }

    /// <summary>
    /// Whether the service's <c>IFailedMessageHandler</c> runs instead of the method. The call has the name and the arguments of the method
    /// that has failed, and no result. A normal return does not mean that the method has succeeded.
    /// </summary>
    public bool IsFailureHandler { get; private protected init; }

    /// <summary>The token that is canceled when the caller stops waiting.</summary>
    public CancellationToken CancellationToken { get; private protected init; }

    /// <summary>
    /// The attributes of the contract and of its method. For an incoming call, the attributes of the service class and of its method
    /// are included. For a listener, these are the attributes of the event type, if the node knows that type.
    /// </summary>
    public IReadOnlyList<object> Attributes => _attributes;

    /// <summary>The arguments in the order of the method's parameters, without a cancellation token.</summary>
    public IReadOnlyList<object?> Arguments => [.. (_method?.Parameters ?? []).Select(parameter => ArgumentsByPosition[parameter.Position])];

    /// <summary>
    /// The method's result after the call has continued. A filter can replace the result, or set it instead of continuing the call. For
    /// an incoming stream, the result is the <see cref="IAsyncEnumerable{T}"/>. An outgoing stream has no result.
    /// </summary>
    public object? Result { get; set; }

    /// <summary>A dependency injection scope for the filters of this call. It is separate from the scope of the service object.</summary>
    public IServiceProvider Services
    {
        get
        {
            if (_services is null)
            {
                (_services, _scope) = Filters.CreateScope();
            }

            return _services;
        }
    }

    /// <summary>The method's name and its former names.</summary>
    internal ImmutableArray<string> MethodNames => _method?.Names ?? [];

    /// <summary>Whether the call is a message from outside a key, for which no node has evaluated <c>[Authorize]</c>.</summary>
    internal virtual bool NeedsAuthorization => false;

    private protected object?[] ArgumentsByPosition { get; }

    private protected abstract FilterChain Filters { get; }

    /// <summary>Returns the most specific attribute of a type, or null. An attribute of the method wins over one of the type.</summary>
    /// <typeparam name="T">The type of the attribute, or an interface that it implements.</typeparam>
    public T? GetAttribute<T>()
        where T : class
    {
        for (var i = _attributes.Length - 1; i >= 0; i--)
        {
            if (_attributes[i] is T attribute)
            {
                return attribute;
            }
        }

        return null;
    }

    /// <summary>Returns an argument.</summary>
    /// <typeparam name="T">The type of the parameter.</typeparam>
    /// <param name="name">The name of the parameter.</param>
    /// <exception cref="ArgumentException">The method has no such parameter.</exception>
    public T GetArgument<T>(string name) => (T)ArgumentsByPosition[GetParameter(name).Position]!;

    /// <summary>Replaces an argument. Call this before you continue the call.</summary>
    /// <param name="name">The name of the parameter.</param>
    /// <param name="value">The new value.</param>
    /// <exception cref="ArgumentException">The method has no such parameter, or the value does not match its type.</exception>
    public void SetArgument(string name, object? value)
    {
        var parameter = GetParameter(name);
        if (value is null ? !parameter.AllowsNull : !parameter.Type.IsInstanceOfType(value))
        {
            throw new ArgumentException($"Cannot set the argument {name} of {Method}. It must be a {TypeNames.Of(parameter.Type)}.", nameof(value));
        }

        ArgumentsByPosition[parameter.Position] = value;
    }

    /// <summary>Adds a value to the request context of an outgoing call, or replaces the value of that type.</summary>
    /// <typeparam name="T">A type that is registered with <c>AddContext</c>.</typeparam>
    /// <param name="value">The value.</param>
    /// <exception cref="InvalidOperationException">The call is an incoming call, or the type is not registered.</exception>
    /// <exception cref="ArgumentException">The context would exceed 4 KiB after compression.</exception>
    public virtual void SetContext<T>(T value)
        where T : class =>
        throw new InvalidOperationException("Cannot change the context of an incoming call. Set it in an outgoing filter, or with WithContext.");

    /// <summary>Runs the call itself. This is the last step of the filter chain.</summary>
    internal abstract ValueTask InvokeTargetAsync();

    /// <summary>Runs the filters and the call, and disposes of the filters' scope.</summary>
    internal async ValueTask RunAsync()
    {
        try
        {
            await Filters.First(this).ConfigureAwait(false);
        }
        catch (MeshException refusal) when (refusal.IsRefusal && (_method?.Json ?? Filters.Json) is { } json)
        {
            refusal.UseJson(json);
            throw;
        }
        finally
        {
            if (_scope is { } scope)
            {
                (_services, _scope) = (null, null); // a repeated save authorizes its messages again
                await scope.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    /// <summary>Returns the result after the filters have run.</summary>
    /// <param name="type">The type that the result must have.</param>
    /// <param name="isMethodResult">Whether the method has returned, so that null can be its result.</param>
    /// <exception cref="InvalidOperationException">A filter has set a result of another type, or has not set a result.</exception>
    internal object? GetCheckedResult(Type type, bool isMethodResult)
    {
        var allowsNull = Nullable.GetUnderlyingType(type) is not null || (!type.IsValueType && isMethodResult);
        if (Result is null ? allowsNull : type.IsInstanceOfType(Result))
        {
            return Result;
        }

        throw new InvalidOperationException(
            $"A filter ended the call to {Service}/{Method} without a valid result. A filter must continue the call, throw, or set "
            + $"MeshCall.Result to a {TypeNames.Of(type)}.");
    }

    private ContractParameter GetParameter(string name) => _method?.Parameters.FirstOrDefault(parameter => parameter.Name == name)
        ?? throw new ArgumentException($"The method {Method} of {Service} has no parameter named '{name}'.", nameof(name));
}
