using Mesh;
using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace StoredData.School;

/// <summary>The application whose data release 1.7.0 has stored.</summary>
internal static class SchoolApplication
{
    /// <summary>The longest delay that Mesh accepts. Work with this delay must not run by itself.</summary>
    public static readonly TimeSpan TenYears = TimeSpan.FromDays(3650);

    public static WebApplication Build(WebApplicationBuilder builder)
    {
        var database = builder.Configuration.GetConnectionString("school");
        builder.Services.AddSingleton<Recess>();
        if (database is not null)
        {
            builder.Services.AddSingleton(_ => NpgsqlDataSource.Create(database))
                .AddDbContext<SchoolDb>((provider, db) => db.UseNpgsql(provider.GetRequiredService<NpgsqlDataSource>()).UseMeshOutbox());
        }

        builder.AddNode("school", mesh => mesh
            .KeepEndedInstances()
            .Set("mesh.state.suspect-wait", "0s") // the checks need not wait for the work that ran in the crash
            .AddContext<Teacher>()
            .AddService<IPost, PostJobs>()
            .AddService<ILibrary, LibraryJobs>()
            .AddService<IBell, BellJobs>()
            .AddService<IPupil, PupilService>()
            .AddWorkflow<IExam, ExamWorkflow>()
            .AddWorkflow<IReport, ReportWorkflow>()
            .AddWorkflow<ILesson, LessonWorkflow>()
            .AddWorkflow<ITerm, TermWorkflow>()
            .AddLimit("rooms", limit => limit.Concurrency = 1)
            .AddSchedule<IBell>("every-minute", "* * * * *", "UTC", bell => bell.Ring("gong"), schedule => schedule.WithContext(new Teacher("head")))
            .AddSchedule<ITerm>("new-term", "0 8 1 9 *", "Asia/Tokyo", term => term.StartAsync(new("autumn")), schedule => schedule.AllowOverlap = true));

        var app = builder.BuildWithGateway();
        app.MapMeshServices("/api").WithContext(GetTeacher).AllowAnonymous();
        var desk = app.MapGroup("/desk").WithContext(GetTeacher);
        desk.MapPost("/recess", (Recess recess) => recess.TrySetResult());
        desk.MapPost("/open-wing", (string wing, IMeshBackground background) => background.ResumeAsync(PauseTarget.LimitPartition("rooms", wing)));
        desk.MapPost("/retry", (string name, string error, IMeshBackground background) =>
            background.ChangeAsync(BackgroundAction.Retry, new() { Name = name, State = BackgroundState.Failed, ErrorText = error }));
        desk.MapGet("/work", ListWorkAsync);
        if (database is not null)
        {
            desk.MapLoans();
        }

        return app;
    }

    /// <summary>Stands in for an identity provider: the bearer token is the teacher's name.</summary>
    private static Teacher GetTeacher(HttpContext http) => new(http.Request.Headers.Authorization.ToString().Split(' ')[^1]);

    /// <summary>Lists the work of a service or a workflow in all states, in small pages.</summary>
    private static async Task<List<object>> ListWorkAsync(string name, IMeshBackground background)
    {
        List<object> items = [];
        foreach (var state in Enum.GetValues<BackgroundState>())
        {
            string? token = null;
            do
            {
                var page = await background.ListAsync(new() { Name = name, State = state }, limit: 2, continuationToken: token);
                items.AddRange(page.Items.Select(item => new { State = $"{item.State}", item.Key, item.Arguments, item.FailedAttempts }));
                token = page.ContinuationToken;
            }
            while (token is not null);
        }

        return items;
    }
}

/// <summary>A value of the request context.</summary>
public sealed record Teacher(string Name);

/// <summary>Lessons last until a check begins the recess.</summary>
public sealed class Recess() : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
