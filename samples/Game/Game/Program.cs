using Game;
using Mesh;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning); // the page sends 20 requests a second
builder.AddMesh(mesh =>
{
    mesh.AddService<IMatch, MatchService>(match => match.ExpireAfter = TimeSpan.FromDays(1));
    if (builder.Configuration.GetConnectionString("game") is { } database)
    {
        mesh.UsePostgresCluster(database);
    }
});

var app = builder.Build();
app.UseDefaultFiles();
app.UseStaticFiles();
app.MapMeshServices("/mesh").AllowAnonymous();
app.Run();
