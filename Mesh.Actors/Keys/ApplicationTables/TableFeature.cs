using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.Keys;

/// <summary>Provides <see cref="IMeshTransaction"/>. The package for EF Core adds <c>IMeshDb</c>, which uses the same part.</summary>
internal sealed class TableFeature : IKeyFeature
{
    private const string MeshDbName = "Mesh.IMeshDb`1";

    public IEnumerable<ParameterBinding> Bindings => [new(typeof(IMeshTransaction), ServiceNeeds.Tables, Bind)];

    /// <summary>
    /// Reports an <c>IMeshDb</c> whose context was not added to Mesh. Otherwise it would only be reported as a service that the container
    /// lacks.
    /// </summary>
    public IEnumerable<string> Validate(ServiceParameters service) => service.All.Any(parameter => IsMeshDb(parameter.ParameterType))
        ? []
        : service.Class.GetConstructors()
            .SelectMany(constructor => constructor.GetParameters())
            .Where(parameter => IsMeshDb(parameter.ParameterType))
            .Select(parameter => DescribeMissingContext(service.Class, parameter.ParameterType));

    public string? CheckRegistrations(ServiceParameters service, IServiceProvider services) =>
        service.All.Any(parameter => parameter.ParameterType == typeof(IMeshTransaction))
        && !service.All.Any(parameter => IsMeshDb(parameter.ParameterType))
        && !services.GetRequiredService<IServiceProviderIsService>().IsService(typeof(NpgsqlDataSource))
            ? "IMeshTransaction needs an NpgsqlDataSource, but the container has none. Register one for the database that stores Mesh's "
                + "state, for example with services.AddSingleton(_ => NpgsqlDataSource.Create(connectionString))."
            : null;

    public static string DescribeMissingContext(Type service, Type meshDb) =>
        $"{TypeNames.Of(service)} takes {TypeNames.Of(meshDb)}, but that context was not added to Mesh. Call "
        + $"mesh.UseDbContext<{TypeNames.Of(meshDb.GenericTypeArguments[0])}>().";

    public static bool IsMeshDb(Type type) => type.IsGenericType && type.GetGenericTypeDefinition().FullName == MeshDbName;

    private static ParameterFactory Bind(ParameterSite site)
    {
        var usesDataSource = !site.Service.All.Any(parameter => IsMeshDb(parameter.ParameterType));
        return (in call) =>
        {
            var part = TablePart.Get(call);
            if (usesDataSource)
            {
                part.AddPool(typeof(NpgsqlDataSource), () => part.Services.GetService<NpgsqlDataSource>()?.ConnectionString);
            }

            return part;
        };
    }
}
