using Chat;
using Mesh;
using Microsoft.Extensions.AI;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder.Services.AddSingleton<IChatClient, FakeModel>(); // replace this with the client of a real model
builder.Services.AddSingleton<CommitCounter>();
builder.AddMesh(mesh =>
{
    mesh.AddService<IConversation, ConversationService>(conversation => conversation.BackgroundTimeout = TimeSpan.FromMinutes(5));
    mesh.AddTransientTopic<ReplyProgress>();
    if (builder.Configuration.GetConnectionString("chat") is { } database)
    {
        mesh.UsePostgresCluster(database);
    }
});

var app = builder.Build();
app.MapMeshServices("/mesh").AllowAnonymous().WithTopics(typeof(ReplyProgress));
await app.StartAsync();
if (app.Configuration.GetValue<bool>("demo"))
{
    await Demo.RunAsync($"{app.Urls.First()}/mesh", app.Services.GetRequiredService<CommitCounter>(), app.Lifetime.ApplicationStopping);
    app.Lifetime.StopApplication();
}

await app.WaitForShutdownAsync();
