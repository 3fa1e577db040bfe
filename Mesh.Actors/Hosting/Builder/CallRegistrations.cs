using System.Text.Json;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.TypedServices;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>The context types and the filters that an application has added.</summary>
internal sealed class CallRegistrations
{
    private readonly List<ContextRegistration> _contexts =
    [
        new ContextRegistration<MeshUser>(MeshUser.ContextName, identifiesCaller: true),
        new ContextRegistration<SchemeUsers>(SchemeUsers.ContextName, identifiesCaller: false),
    ];

    public List<Func<IServiceProvider, IMeshFilter>> Incoming { get; } = [];

    public List<Func<IServiceProvider, IMeshFilter>> Outgoing { get; } = [];

    public MeshAuthorizationOptions Authorization { get; } = new();

    /// <summary>Whether the application has added a context type.</summary>
    public bool HasOwnContext => _contexts.Exists(context => !context.IsBuiltIn);

    /// <summary>Returns a factory for a filter that the container has registered, or that Mesh creates itself.</summary>
    public static Func<IServiceProvider, IMeshFilter> CreateFactory<TFilter>()
        where TFilter : class, IMeshFilter => provider => CreateFilter<TFilter>(provider, "MeshCall.Services", "MeshCall.Key");

    /// <summary>Creates the one instance of a filter.</summary>
    /// <param name="provider">The root container.</param>
    /// <param name="scope">The member that gives this kind of filter its scoped services, for errors.</param>
    /// <param name="key">The member that gives it the key.</param>
    /// <exception cref="InvalidOperationException">The filter would keep a scoped service.</exception>
    public static TFilter CreateFilter<TFilter>(IServiceProvider provider, string scope, string key)
        where TFilter : class
    {
        var remedy = $"In a filter, resolve scoped services from {scope}, and read the key from {key}.";
        SharedScopeCheck.Run(typeof(TFilter), remedy, provider);
        return ActivatorUtilities.GetServiceOrCreateInstance<TFilter>(provider);
    }

    /// <exception cref="ArgumentException">The name is invalid, or the type or the name is already in use.</exception>
    public void AddContext<T>(MeshContextOptions options)
        where T : class
    {
        var name = options.Name ?? JsonNamingPolicy.KebabCaseLower.ConvertName(typeof(T).Name);
        if (!NameSyntax.IsValid(name))
        {
            throw new ArgumentException(
                $"The context name \"{name}\" of {TypeNames.Of(typeof(T))} is invalid. Set MeshContextOptions.Name to {NameSyntax.Description}.");
        }

        if (name == ScheduledRuns.ContextName)
        {
            throw new ArgumentException(
                $"The context name \"{name}\" of {TypeNames.Of(typeof(T))} is reserved for Mesh. Set another MeshContextOptions.Name.");
        }

        if (_contexts.Find(known => known.Name == name || known.Type == typeof(T)) is { } existing)
        {
            throw new ArgumentException(
                $"Cannot add the context type {TypeNames.Of(typeof(T))} as '{name}', because {TypeNames.Of(existing.Type)} is already added "
                + $"as '{existing.Name}'. Add each type once, and give each type its own MeshContextOptions.Name.");
        }

        _contexts.Add(new ContextRegistration<T>(name, options.IdentifiesCaller));
    }

    /// <summary>Returns an error for each part of a context type that JSON would lose.</summary>
    public IEnumerable<string> Validate(JsonSerializerOptions json) =>
        from context in _contexts
        where !context.IsBuiltIn
        from error in new JsonTypeCheck(json, context.Type.Assembly).FaultsOf(context.Type, "the value")
        select $"The context type {TypeNames.Of(context.Type)} is invalid: {error}";

    public ContextTypes CreateContextTypes(JsonSerializerOptions json) => new([.. _contexts.Select(context => context.CreateType(json))]);

    public void AddTo(IServiceCollection services, JsonSerializerOptions json)
    {
        var types = new ContextTypes([.. _contexts.Select(context => context.AddTo(services, json))]);
        services.AddSingleton(Authorization);
        services.AddSingleton(provider => new CallPipeline(
            types,
            () => CreateChain(Incoming, provider, json),
            () => CreateChain(Outgoing, provider, json),
            () => CreateChain([CreateFactory<AuthorizationFilter>()], provider, json)!));

        // A web application adds the authorization middleware by itself, which needs more services. Those need routing.
        _ = services.Any(service => service.ServiceType == typeof(IWebHostEnvironment))
            ? services.AddRoutingCore().AddAuthorization()
            : services.AddAuthorizationCore();
    }

    private static FilterChain? CreateChain(
        List<Func<IServiceProvider, IMeshFilter>> factories, IServiceProvider provider, JsonSerializerOptions json)
    {
        return factories.Count == 0 ? null : new([.. factories.Select(create => create(provider))], CreateScope) { Json = json };

        (IServiceProvider, IAsyncDisposable) CreateScope()
        {
            var scope = provider.CreateAsyncScope();
            return (scope.ServiceProvider, scope);
        }
    }

    private abstract class ContextRegistration(Type type, string name)
    {
        public Type Type => type;

        public string Name => name;

        public bool IsBuiltIn => type == typeof(MeshUser) || type == typeof(SchemeUsers);

        public abstract ContextType CreateType(JsonSerializerOptions json);

        /// <summary>Registers the type's <see cref="IMeshContext{T}"/>.</summary>
        public abstract ContextType AddTo(IServiceCollection services, JsonSerializerOptions json);
    }

    private sealed class ContextRegistration<T>(string name, bool identifiesCaller) : ContextRegistration(typeof(T), name)
        where T : class
    {
        // The format of Mesh's own values must not depend on the application's options.
        public override ContextType<T> CreateType(JsonSerializerOptions json) => new(Name, identifiesCaller, IsBuiltIn ? ContractJson.Options : json);

        public override ContextType AddTo(IServiceCollection services, JsonSerializerOptions json)
        {
            var type = CreateType(json);
            services.AddSingleton<IMeshContext<T>>(new MeshContext<T>(type));
            return type;
        }
    }
}
