using System.Text.Json;
using Mesh.Contracts;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Keys;

/// <summary>The types of the request context: those of Mesh, and those that the application has added.</summary>
internal sealed class ContextRegistrations
{
    private readonly List<ContextRegistration> _contexts =
    [
        new ContextRegistration<MeshUser>(MeshUser.ContextName, identifiesCaller: true),
        new ContextRegistration<SchemeUsers>(SchemeUsers.ContextName, identifiesCaller: false),
    ];

    /// <summary>Whether the application has added a context type.</summary>
    public bool HasOwnContext => _contexts.Exists(context => !context.IsBuiltIn);

    /// <exception cref="ArgumentException">The name is invalid, or the type or the name is already in use.</exception>
    public void Add<T>(MeshContextOptions options)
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

    public ContextTypes CreateTypes(JsonSerializerOptions json) => new([.. _contexts.Select(context => context.CreateType(json))]);

    /// <summary>Registers an <see cref="IMeshContext{T}"/> for each type, and returns the types.</summary>
    public ContextTypes AddTo(IServiceCollection services, JsonSerializerOptions json) =>
        new([.. _contexts.Select(context => context.AddTo(services, json))]);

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
