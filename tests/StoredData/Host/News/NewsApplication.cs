using Mesh;

namespace StoredData.News;

/// <summary>The application whose data release 1.2.2 has stored.</summary>
internal static class NewsApplication
{
    public static WebApplication Build(WebApplicationBuilder builder)
    {
        builder.AddNode("news", mesh => mesh
            .ConfigureJson(RankConverter.Configure)
            .AddService<IDesk, DeskService>()
            .AddService<IArchive, ArchiveService>()
            .AddService<IReader, ReaderService>());

        var app = builder.BuildWithGateway();
        app.MapGet("/readers/{count:int}", CountReadersAsync);
        app.MapGet("/after/{desk}/{number:long}", async (string desk, long number, IMesh mesh, CancellationToken cancellationToken) =>
            (await mesh.ListenAfter<Story>(desk, number, cancellationToken).FirstAsync(cancellationToken)).Value.Title);
        return app;
    }

    /// <summary>Groups the readers by the stories that they have received.</summary>
    private static async Task<IEnumerable<string>> CountReadersAsync(int count, IMesh mesh)
    {
        var readers = await Task.WhenAll(Enumerable.Range(1, count).Select(number => mesh.Get<IReader>($"r{number}").Show().AsTask()));
        return readers.CountBy(reader => string.Join(", ", reader.Lines)).Select(group => $"{group.Value} have: {group.Key}");
    }
}
