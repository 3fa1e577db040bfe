using Mesh.Configuration;
using Mesh.EntityFrameworkCore.Creation;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.TypedServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>Provides <see cref="IMeshDb{TContext}"/> for the contexts that <c>UseDbContext</c> has added.</summary>
internal sealed class DbContextFeature : IKeyFeature, IMeshExtension
{
    private readonly Dictionary<Type, Action<IServiceCollection>> _contexts = [];

    public IEnumerable<ParameterBinding> Bindings =>
        [new(typeof(IMeshDb<>), ServiceNeeds.Tables, site => site.BindGeneric(Bind<DbContext>))];

    public void Add<TContext>()
        where TContext : DbContext => _contexts[typeof(TContext)] = static services => services
        .AddScoped<DbContextSession<TContext>>()
        .AddSingleton(new ObservedContext(typeof(TContext)))
        .ConfigureDbContext<TContext>(TransactionOptionsExtension.AddTo)
        .ConfigureDbContext<TContext>(options => options
            .AddInterceptors(BudgetInterceptor.Instance, TableInterceptor.Instance, RawSqlTagger.Instance, EnsureCreatedInterceptor.Instance)
            .ReplaceService<IExecutionStrategy, MeshExecutionStrategy>());

    public void AddTo(IServiceCollection services, Deployment deployment, MeshOptions options)
    {
        foreach (var register in _contexts.Values)
        {
            register(services);
        }
    }

    public IEnumerable<string> Validate(ServiceParameters service)
    {
        var types = GetMeshDbTypes(service).ToArray();
        if (types.Length > 1)
        {
            yield return $"{TypeNames.Of(service.Class)} takes {string.Join(" and ", types.Select(type => TypeNames.Of(type)))}, but a "
                + "commit has only one connection. Map the tables in one context, or write the others through IMeshTransaction.";
        }
    }

    public string? CheckRegistrations(ServiceParameters service, IServiceProvider services)
    {
        if (GetMeshDbTypes(service).FirstOrDefault() is not { GenericTypeArguments: [var context] } meshDb)
        {
            return null;
        }

        if (!_contexts.ContainsKey(context))
        {
            return TableFeature.DescribeMissingContext(service.Class, meshDb);
        }

        return services.GetRequiredService<ServiceRegistrations>().Find(context) is not { Lifetime: ServiceLifetime.Scoped }
            ? $"{TypeNames.Of(meshDb)} needs one context for each request, but {TypeNames.Of(context)} is not registered, or is not "
                + "scoped. Register it with AddDbContext or AddDbContextPool, and keep the default lifetime."
            : null;
    }

    private static IEnumerable<Type> GetMeshDbTypes(ServiceParameters service) => service.All
        .Select(parameter => parameter.ParameterType)
        .Where(type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IMeshDb<>))
        .Distinct();

    private static ParameterFactory Bind<TContext>(ParameterSite site)
        where TContext : DbContext => static (in call) =>
    {
        var part = TablePart.Get(call);
        var session = part.Services.GetRequiredService<DbContextSession<TContext>>();
        session.Attach(part);
        return session;
    };
}
