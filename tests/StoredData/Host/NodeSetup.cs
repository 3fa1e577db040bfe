using System.Security.Claims;
using Mesh;

namespace StoredData;

internal static class NodeSetup
{
    /// <summary>Adds a node, which is a replica on PostgreSQL if the configuration has a connection string of that name.</summary>
    public static void AddNode(this WebApplicationBuilder builder, string connectionName, Action<MeshBuilder> configure) => builder.AddMesh(mesh =>
    {
        mesh.Set("mesh.requests.default-deadline", "20s"); // the machine may be busy
        if (builder.Configuration.GetConnectionString(connectionName) is { } database)
        {
            mesh.UsePostgresCluster(database);
        }

        configure(mesh);
    });

    /// <summary>Keeps the stored instances that have ended, whatever the date is, and gives workflow methods time on a busy machine.</summary>
    public static MeshBuilder KeepEndedInstances(this MeshBuilder mesh) =>
        mesh.Set("mesh.workflows.keep-for", "3650d").Set("mesh.workflows.method-timeout", "1m");

    public static void AddStaff(this IServiceCollection services, string scheme, Func<string, ClaimsIdentity?> findUser) =>
        services.AddAuthorization().AddAuthentication(scheme).AddScheme<StaffOptions, StaffAuthentication>(scheme, staff => staff.FindUser = findUser);

    /// <summary>Builds the application, with the gateway for operators under <c>/mesh</c>.</summary>
    public static WebApplication BuildWithGateway(this WebApplicationBuilder builder)
    {
        var app = builder.Build();
        app.UseMeshProblemDetails();
        app.MapMesh("/mesh");
        return app;
    }
}
