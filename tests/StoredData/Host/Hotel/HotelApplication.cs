using System.Diagnostics;
using System.Security.Claims;
using Mesh;

namespace StoredData.Hotel;

/// <summary>The application whose data commit 35dfcca5 has stored.</summary>
internal static class HotelApplication
{
    public static WebApplication Build(WebApplicationBuilder builder)
    {
        builder.Services.AddStaff("badge", FindUser);
        builder.AddNode("hotel", mesh =>
        {
            mesh.KeepEndedInstances()
                .AddAuthorization()
                .AddFilter<SharedKeysFilter>()
                .AddWorkflow<IStay, StayWorkflow>()
                .AddWorkflow<IInspection, InspectionWorkflow>()
                .AddWorkflow<ICleaning, CleaningWorkflow>(cleaning => cleaning.MaxConcurrentSteps = 1)
                .AddLimit("trolley", limit => limit.Concurrency = 1);

            // A closed hotel has neither rooms nor a printer, so their messages stay in the store.
            if (!builder.Configuration.GetValue<bool>("Hotel:IsClosed"))
            {
                mesh.AddService<IRoom, RoomService>(room => room.MessageAttempts = 1).AddService<IPrinter, PrinterService>();
            }
        });

        var app = builder.BuildWithGateway();
        app.MapMeshServices("/api").WithUser();
        RecordSpans(app.Services.GetRequiredService<Journal>());
        return app;
    }

    private static ClaimsIdentity? FindUser(string name) =>
        name == "anna" ? new([new("name", name), new("role", "manager")], "badge", "name", "role") : null;

    /// <summary>Writes Mesh's spans of sampled traces to the journal. The key of each entry is the span's name.</summary>
    private static void RecordSpans(Journal journal) => ActivitySource.AddActivityListener(new()
    {
        ShouldListenTo = source => source.Name == "Mesh",
        Sample = (ref span) => span.Parent.TraceFlags.HasFlag(ActivityTraceFlags.Recorded)
            ? ActivitySamplingResult.AllDataAndRecorded
            : ActivitySamplingResult.None,
        ActivityStopped = span => journal.Write("span", span.DisplayName, new { State = span.TraceStateString, Tags = span.TagObjects.ToDictionary() }),
    });
}
