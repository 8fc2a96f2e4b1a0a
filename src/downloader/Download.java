import java.io.IOException;
import java.io.InputStream;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URL;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.nio.file.StandardCopyOption;
import java.util.Locale;

/**
 * Downloads a URL to a file, for engine images that have neither curl nor wget. The arguments are the URL and the file.
 * It must compile to a single class file, because the init container's command contains that file.
 */
public final class Download extends Authenticator {
    private static final int MAX_REDIRECTS = 20;
    private static final int CONNECT_TIMEOUT_MILLIS = 20_000;
    private static final int READ_TIMEOUT_MILLIS =
            Integer.getInteger("download.readTimeoutMillis", 60_000).intValue();

    /** The URL that is being requested, which changes with each redirect. */
    private URL url;

    private PasswordAuthentication proxyLogin;

    public static void main(String[] args) {
        // By default, Java does not send a password to a proxy for an HTTPS connection.
        System.setProperty("jdk.http.auth.tunneling.disabledSchemes", "");
        Download download = new Download();
        Authenticator.setDefault(download);
        try {
            download.save(new URL(args[0]), Paths.get(args[1]));
        } catch (IOException | RuntimeException e) {
            // The rest of the URL may contain a token.
            String source = download.url == null ? "" : " from " + download.url.getHost();
            String cause = e.getClass() == IOException.class ? "" : e.getClass().getSimpleName() + ": ";
            System.err.println("the download" + source + " failed: " + cause + e.getMessage());
            System.exit(1);
        }
    }

    /** Follows redirects itself, because Java does not follow one from HTTP to HTTPS. */
    private void save(URL first, Path file) throws IOException {
        url = first;
        for (int redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
            HttpURLConnection connection = connect();
            int status = connection.getResponseCode();
            if (status / 100 == 2) {
                try (InputStream body = connection.getInputStream()) {
                    Files.copy(body, file, StandardCopyOption.REPLACE_EXISTING);
                }
                return;
            }
            String location = connection.getHeaderField("Location");
            if (status / 100 != 3 || location == null) throw new IOException("HTTP status " + status);
            connection.disconnect();
            URL next = new URL(url, location);
            if (!next.getProtocol().matches("https?"))
                throw new IOException("redirected to a URL that is not HTTP or HTTPS");
            url = next;
        }
        throw new IOException("more than " + MAX_REDIRECTS + " redirects");
    }

    private HttpURLConnection connect() throws IOException {
        HttpURLConnection connection = (HttpURLConnection) url.openConnection(proxy());
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout(CONNECT_TIMEOUT_MILLIS);
        connection.setReadTimeout(READ_TIMEOUT_MILLIS);
        connection.setRequestProperty("Accept", "*/*");
        return connection;
    }

    private Proxy proxy() throws IOException {
        String setting = variable(url.getProtocol() + "_proxy");
        if (setting.isEmpty() || bypassesProxy()) return Proxy.NO_PROXY;
        URL proxy = new URL(setting.contains("://") ? setting : "http://" + setting);
        proxyLogin = proxy.getUserInfo() == null ? null : login(proxy.getUserInfo());
        int port = proxy.getPort() < 0 ? proxy.getDefaultPort() : proxy.getPort();
        return new Proxy(Proxy.Type.HTTP, new InetSocketAddress(proxy.getHost(), port));
    }

    /** An entry of no_proxy is an asterisk, an address, or a domain that also covers its subdomains. */
    private boolean bypassesProxy() {
        String host = url.getHost().toLowerCase(Locale.ROOT).replaceAll("[\\[\\]]", "");
        for (String entry : variable("no_proxy").toLowerCase(Locale.ROOT).split("[,\\s]+")) {
            String domain = entry.replaceFirst("^\\*?\\.", "");
            if (entry.equals("*") || host.equals(domain) || host.endsWith("." + domain)) return true;
        }
        return false;
    }

    private static PasswordAuthentication login(String userInfo) throws IOException {
        String[] parts = userInfo.replace("+", "%2B").split(":", 2);
        String password = parts.length > 1 ? URLDecoder.decode(parts[1], "UTF-8") : "";
        return new PasswordAuthentication(URLDecoder.decode(parts[0], "UTF-8"), password.toCharArray());
    }

    private static String variable(String name) {
        String value = System.getenv(name);
        if (value == null || value.isEmpty()) value = System.getenv(name.toUpperCase(Locale.ROOT));
        return value == null ? "" : value;
    }

    @Override
    protected PasswordAuthentication getPasswordAuthentication() {
        return getRequestorType() == RequestorType.PROXY ? proxyLogin : null;
    }
}
